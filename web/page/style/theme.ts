/** The light or dark theme. It follows the system's setting, unless the user has chosen one. */
import { computed, effect, signal } from '@preact/signals';

const KEY = 'swarm-ts.theme';
const system = matchMedia('(prefers-color-scheme: dark)');
const isSystemDark = signal(system.matches);
const chosen = signal(localStorage.getItem(KEY));

export const isDark = computed(() => (chosen.value === null ? isSystemDark.value : chosen.value === 'dark'));

export function applyTheme(): void {
  system.addEventListener('change', () => (isSystemDark.value = system.matches));
  effect(() => void (document.documentElement.dataset['theme'] = isDark.value ? 'dark' : 'light'));
}

/** A choice that equals the system's setting is not stored, so the web UI follows the system again. */
export function switchTheme(): void {
  chosen.value = isDark.value === isSystemDark.value ? (isDark.value ? 'light' : 'dark') : null;
  if (chosen.value === null) localStorage.removeItem(KEY);
  else localStorage.setItem(KEY, chosen.value);
}

const colours = new Map<string, string>();

/**
 * Resolves a colour variable of tokens.css, such as "good-fill", for use on a canvas. A component or effect that calls
 * this runs again when the theme changes.
 */
export function colourOf(token: string): string {
  const scheme = isDark.value ? 'dark' : 'light';
  let colour = colours.get(`${scheme} ${token}`);
  if (colour === undefined) {
    const probe = document.body.appendChild(document.createElement('span'));
    Object.assign(probe.style, { colorScheme: scheme, color: `var(--${token})` });
    colours.set(`${scheme} ${token}`, (colour = getComputedStyle(probe).color));
    probe.remove();
  }
  return colour;
}
