// Light or dark: as the system prefers, unless the user has chosen.

import type { MenuItem } from "../widgets/menu";

const KEY = "systole-theme";

function choose(theme: string): void {
  document.documentElement.dataset.theme = theme;
  try {
    localStorage.setItem(KEY, theme);
  } catch {
    // Storage is disabled: the choice lasts until the page is reloaded.
  }
}

export function restoreTheme(): void {
  try {
    document.documentElement.dataset.theme = localStorage.getItem(KEY) ?? "system";
  } catch {
    // Storage is disabled: follow the system.
  }
}

export function themeItems(): MenuItem[] {
  return [
    { label: "Light theme", run: () => choose("light") },
    { label: "Dark theme", run: () => choose("dark") },
    { label: "System theme", run: () => choose("system") },
  ];
}
