import { useState } from 'preact/hooks';
import { keep, recall } from './browser-storage';

const key = 'grove-theme';
const themes = ['system', 'light', 'dark'] as const;
type Theme = (typeof themes)[number];

function wear(theme: Theme): void {
  if (theme === 'system') delete document.documentElement.dataset['theme'];
  else document.documentElement.dataset['theme'] = theme;
}

function kept(): Theme {
  const name = recall(key);
  return themes.find((theme) => theme === name) ?? 'system';
}

wear(kept());

/** A button that cycles through the system, light and dark themes. */
export function ThemeSwitch() {
  const [theme, setTheme] = useState(kept);
  const next = themes[(themes.indexOf(theme) + 1) % themes.length] ?? 'system';
  const change = (): void => {
    keep(key, next);
    wear(next);
    setTheme(next);
  };
  return (
    <button type="button" class="quiet" onClick={change} title={`Theme: ${theme}. Switch to ${next}.`} aria-label={`Theme: ${theme}`}>
      {theme === 'system' ? '◐' : theme === 'light' ? '☀' : '☾'}
    </button>
  );
}
