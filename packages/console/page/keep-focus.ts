/**
 * Keeps the keyboard focus in place if the focused control is removed or disabled, after which browsers move it to the start of the page.
 * The focus goes to the nearest ancestor with `tabindex="-1"` instead. It returns to a field that is enabled again, but not to a button,
 * where a repeated Enter could confirm something that the user has not seen.
 */
export function keepFocus(): void {
  /** The focused element and its ancestors, as they were when it received the focus. */
  let focused: readonly HTMLElement[] = [];
  let displaced: readonly HTMLElement[] = [];
  addEventListener('focusin', (event) => {
    focused = event.composedPath().filter((each) => each instanceof HTMLElement);
    displaced = [];
  });
  const isUsable = (path: readonly HTMLElement[]): boolean =>
    path[0]?.isConnected === true && !path.some((each) => each.matches(':disabled, [inert]'));
  new MutationObserver(() => {
    if (isUsable(displaced) && displaced[0]?.matches('button') === false) displaced[0].focus();
    const active = document.activeElement;
    if (isUsable(focused) || (active !== document.body && active?.closest(':disabled, [inert]') === null)) return;
    const lost = focused;
    lost.find((each) => each.isConnected && each.matches('[tabindex="-1"]'))?.focus({ preventScroll: true });
    displaced = lost;
  }).observe(document.body, { subtree: true, childList: true, attributeFilter: ['disabled', 'inert'] });
}
