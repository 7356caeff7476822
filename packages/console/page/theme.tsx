import { useState } from 'preact/hooks';
import { writeStored, readStored } from './browser-storage';

const key = 'grove-theme';
const themes = ['system', 'light', 'dark'] as const;
type Theme = (typeof themes)[number];

function applyTheme(theme: Theme): void {
  if (theme === 'system') delete document.documentElement.dataset['theme'];
  else document.documentElement.dataset['theme'] = theme;
}

function storedTheme(): Theme {
  const name = readStored(key);
  return themes.find((theme) => theme === name) ?? 'system';
}

applyTheme(storedTheme());

/** A button that cycles through the system, light and dark themes. */
export function ThemeSwitch() {
  const [theme, setTheme] = useState(storedTheme);
  const next = themes[(themes.indexOf(theme) + 1) % themes.length] ?? 'system';
  const change = (): void => {
    writeStored(key, next);
    applyTheme(next);
    setTheme(next);
  };
  return (
    <button type="button" class="quiet" onClick={change} title={`Theme: ${theme}. Switch to ${next}.`} aria-label={`Theme: ${theme}`}>
      {theme === 'system' ? '◐' : theme === 'light' ? '☀' : '☾'}
    </button>
  );
}
