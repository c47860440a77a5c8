/** The light or dark theme. It follows the system's setting, unless the user has chosen one. */
import { computed, effect, signal } from '@preact/signals';

const STORAGE_KEY = 'swarm-ts.theme';
const darkModeQuery = matchMedia('(prefers-color-scheme: dark)');
const isSystemDark = signal(darkModeQuery.matches);
const chosenTheme = signal(localStorage.getItem(STORAGE_KEY));

export const isDark = computed(() => (chosenTheme.value === null ? isSystemDark.value : chosenTheme.value === 'dark'));

export function applyTheme(): void {
  darkModeQuery.addEventListener('change', () => (isSystemDark.value = darkModeQuery.matches));
  effect(() => void (document.documentElement.dataset['theme'] = isDark.value ? 'dark' : 'light'));
}

/** A choice that equals the system's setting is not stored, so the web UI follows the system again. */
export function toggleTheme(): void {
  chosenTheme.value = isDark.value === isSystemDark.value ? (isDark.value ? 'light' : 'dark') : null;
  if (chosenTheme.value === null) localStorage.removeItem(STORAGE_KEY);
  else localStorage.setItem(STORAGE_KEY, chosenTheme.value);
}

const colourCache = new Map<string, string>();

/**
 * Resolves a colour variable of tokens.css, such as "good-fill", for use on a canvas. A component or effect that calls
 * this runs again when the theme changes.
 */
export function resolveThemeColour(token: string): string {
  const scheme = isDark.value ? 'dark' : 'light';
  let colour = colourCache.get(`${scheme} ${token}`);
  if (colour === undefined) {
    const probe = document.body.appendChild(document.createElement('span'));
    Object.assign(probe.style, { colorScheme: scheme, color: `var(--${token})` });
    colourCache.set(`${scheme} ${token}`, (colour = getComputedStyle(probe).color));
    probe.remove();
  }
  return colour;
}
