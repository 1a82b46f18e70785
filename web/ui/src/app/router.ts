// Shows the page that the address names.

import type { Overview } from "../api/overview";
import { h } from "../dom/build";
import { AvailabilityPage } from "../pages/availability/page";
import { CreatePage } from "../pages/editor/create";
import { EditPage } from "../pages/editor/edit";
import { TextPage } from "../pages/editor/text";
import { ConstraintPage } from "../pages/forms/constraint";
import { ClonePage, GroupPage } from "../pages/forms/containers";
import { LevelsPage } from "../pages/forms/levels";
import { ValuesPage } from "../pages/forms/values";
import { DecisionPage } from "../pages/history/decision";
import { HistoryPage } from "../pages/history/page";
import { NodePage } from "../pages/node";
import { OverviewPage } from "../pages/overview/page";
import { ResourcePage } from "../pages/resource/page";
import { SettingsPage } from "../pages/settings";
import { WhatIfPage } from "../pages/whatif";
import { pageHeading } from "../widgets/blocks";
import { toast } from "../widgets/toast";
import { currentAddress, type PageName } from "./addresses";
import type { Page } from "./page";

const PAGES: Record<PageName, new (query: URLSearchParams) => Page> = {
  overview: OverviewPage,
  resource: ResourcePage,
  create: CreatePage,
  edit: EditPage,
  configuration: TextPage,
  whatif: WhatIfPage,
  history: HistoryPage,
  availability: AvailabilityPage,
  decision: DecisionPage,
  node: NodePage,
  settings: SettingsPage,
  values: ValuesPage,
  levels: LevelsPage,
  group: GroupPage,
  clone: ClonePage,
  constraint: ConstraintPage,
};

function createPage(): Page {
  const { page, query } = currentAddress();
  if (Object.hasOwn(PAGES, page)) return new PAGES[page as PageName](query);
  return { title: "Not found", element: pageHeading("Page not found", "The console has no page at this address."), update() {} };
}

export class Router {
  readonly element = h("main", { tabindex: -1 });
  private readonly drafts = new Map<string, Page>();
  private page = createPage();
  private openedAs = location.hash;

  constructor() {
    this.element.append(this.page.element);
  }

  get title(): string {
    return this.page.title;
  }

  hasUnsavedInput(): boolean {
    return this.drafts.size > 0 || this.page.hasUnsavedInput?.() === true;
  }

  followAddress(): void {
    if (this.page.hasUnsavedInput?.()) this.drafts.set(this.openedAs, this.page);
    this.openedAs = location.hash;
    this.page = this.drafts.get(this.openedAs) ?? createPage();
    if (this.drafts.delete(this.openedAs))
      toast("info", "This is your unfinished edit", ["It does not show what others have changed since. The preview does."]);
    this.element.replaceChildren(this.page.element);
    this.element.focus({ preventScroll: true });
    scrollTo(0, 0);
  }

  update(overview: Overview): void {
    this.page.update(overview);
  }
}
