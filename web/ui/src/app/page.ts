import type { Overview } from "../api/overview";

export interface Page {
  readonly title: string;
  readonly element: HTMLElement;
  /** Called when the page opens, and with each new overview. */
  update(overview: Overview): void;
  /** A page with unsaved input is kept when the user leaves it, and shown again on return. */
  hasUnsavedInput?(): boolean;
}
