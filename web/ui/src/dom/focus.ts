// An element that is removed takes the focus with it, and a user of the keyboard would have to begin at the top of the page.

/** Notes where the focus is. If it has been lost by the time the result is called, it goes to the nearest part that remains. */
export function focusKeeper(): () => void {
  const around: HTMLElement[] = [];
  for (let at = document.activeElement; at && at !== document.body; at = at.parentElement) {
    if (at instanceof HTMLElement && at.matches("section, main")) around.push(at);
  }
  const hadFocus = document.activeElement !== document.body;
  return () => {
    if (!hadFocus || document.activeElement !== document.body) return;
    const part = around.find((each) => each.isConnected) ?? document.querySelector("main");
    part?.focus({ preventScroll: true });
  };
}
