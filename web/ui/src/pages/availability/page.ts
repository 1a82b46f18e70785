import type { Overview } from "../../api/overview";
import { type Availability, getAvailability, type ResourceRecord } from "../../api/record";
import { address, remember, resourceLink } from "../../app/addresses";
import type { Page } from "../../app/page";
import { type Child, h } from "../../dom/build";
import { empty, notice, padded, pageHeading, panel } from "../../widgets/blocks";
import { type Choice, labelled, matcher, searchBox, select } from "../../widgets/fields";
import { Loader } from "../../widgets/loader";
import { Pager } from "../../widgets/pager";
import { periodLine, recordPanel, summaryTable } from "./figures";

/** In hours. */
const PERIODS: Choice[] = [
  ["", "Whole record"],
  ["1", "Last hour"],
  ["24", "Last 24 hours"],
  ["168", "Last 7 days"],
  ["720", "Last 30 days"],
];

/** Fencing devices are no services, and come last. */
const worstFirst = (a: ResourceRecord, b: ResourceRecord) =>
  Number(a.fence_device) - Number(b.fence_device) ||
  (a.availability ?? 2) - (b.availability ?? 2) ||
  b.unknown_seconds - a.unknown_seconds;

function behindNotice({ recorder }: Availability): Child {
  return recorder === "" && notice("warn", "", "This node has no quorum or is still joining, so its record may be behind.");
}

export class AvailabilityPage implements Page {
  readonly title = "Availability";
  readonly element: HTMLElement;
  private readonly filter: { resource: string; hours: string; search: string };
  private readonly loader = new Loader(
    () => this.fetch(),
    (data) => (this.filter.resource ? this.oneResource(data) : this.allResources(data)),
  );
  private readonly pager = new Pager(() => this.loader.draw());
  private clusterTime = 0;

  constructor(query: URLSearchParams) {
    this.filter = { resource: query.get("resource") ?? "", hours: query.get("hours") ?? "", search: query.get("search") ?? "" };
    const { resource, hours, search } = this.filter;
    const periods = labelled(
      "Period",
      select("period", PERIODS, hours, (chosen) => {
        this.refine({ hours: chosen });
        this.loader.load();
      }),
    );
    const heading = pageHeading(
      resource ? ["Availability of ", resourceLink(resource)] : "Availability",
      "MTBF / (MTBF + MTTR), from unplanned outages. Planned outages and unknown time are counted apart.",
      periods,
    );
    const searching = searchBox("Search resources", search, (text) => this.refine({ search: text }));
    const body = resource ? this.loader.element : panel("Resources, least available first", searching, this.loader.element);
    this.element = h("div", { class: "stack wide-gaps" }, heading, body);
  }

  update(overview: Overview): void {
    this.clusterTime = overview.time;
    this.loader.follow(`${overview.version} ${overview.time}`);
  }

  private fetch(): Promise<Availability> {
    const { resource, hours } = this.filter;
    return getAvailability({ resource, since: hours && String(Math.floor(this.clusterTime - Number(hours) * 3600)) });
  }

  private refine(change: Partial<typeof this.filter>): void {
    remember("availability", Object.assign(this.filter, change));
    this.pager.rewind();
    this.loader.draw();
  }

  private table(records: ResourceRecord[], data: Availability): Child {
    const link = (id: string) => h("a", { href: address("availability", { resource: id, hours: this.filter.hours }) }, id);
    return [summaryTable(this.pager.slice(records), data, link), this.pager.controls(records.length)];
  }

  private oneResource(data: Availability): Child {
    const own = data.resources.find(({ id }) => id === this.filter.resource);
    const members = data.resources.filter((record) => record !== own);
    return h(
      "div",
      { class: "stack wide-gaps" },
      behindNotice(data),
      own ? recordPanel(own, data) : empty("Nothing is on record for this resource."),
      members.length > 0 && panel("Members", undefined, this.table(members, data)),
    );
  }

  private allResources(data: Availability): Child {
    const matches = matcher(this.filter.search);
    const records = data.resources.filter(({ id, parent }) => matches(id, parent)).sort(worstFirst);
    const behind = behindNotice(data);
    const nothing = data.resources.length > 0 ? "No resource matches the search." : "Nothing is on record yet.";
    return [behind && padded(behind), records.length > 0 ? [periodLine(data), this.table(records, data)] : empty(nothing)];
  }
}
