/** Converts the ANSI colour codes in a log line to CSS classes, and escapes all other control characters. */
import { COLOUR_CODE, stripColours } from '../../../lib/ansi.js';

export interface StyledSpan {
  text: string;
  /** CSS classes from logs.css. */
  style: string;
}

/** Matches control characters except the tab, line separators, and bidirectional text overrides. */
const CONTROL_CHARACTERS = /[^\P{Cc}\t]|[\u2028-\u202e\u2066-\u2069]/gu;

/**
 * The CSS names of the eight ANSI colours, by their number. Black and white are "", so that they get the theme's text
 * colour.
 */
const HUES = ['', 'red', 'green', 'yellow', 'blue', 'magenta', 'cyan', ''];
/** The text styles, by their SGR code. */
const TEXT_STYLES = ['', 'bold', 'dim', 'italic', 'underline'];

export const escapeControls = (text: string): string =>
  text.replace(CONTROL_CHARACTERS, (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`);

export function parseAnsiSpans(raw: string): StyledSpan[] {
  /** Repeating triples: plain text, the codes of an escape sequence, and its command letter ("m" sets styles). */
  const parts = raw.split(COLOUR_CODE);
  const spans: StyledSpan[] = [];
  const style = new Map<string, string>();
  for (let index = 0; index < parts.length; index += 3) {
    const [text = '', codes = '', command] = parts.slice(index, index + 3);
    const classes = [...style.values()].filter(Boolean).map((name) => `logs-${name}`);
    if (text !== '') spans.push({ text: escapeControls(text), style: classes.join(' ') });
    if (command === 'm') applyStyleCodes(codes.replace('::', ':').split(/[;:]/).map(Number), style);
  }
  return spans;
}

/** Returns the text without colours. It equals the concatenated texts of `parseAnsiSpans`. */
export const toPlainText = (raw: string): string => escapeControls(stripColours(raw));

/**
 * Applies SGR codes to `style`. Background colours are ignored, since the text must stay readable in both themes. Codes
 * 22 to 24 end text styles, and 30 to 39 and 90 to 97 set the text colour. 38 (text) and 48 (background) are followed
 * by 5 and a palette index, or else by 2 and an RGB value.
 */
function applyStyleCodes(codes: number[], style: Map<string, string>): void {
  for (let code = codes.shift(); code !== undefined; code = codes.shift()) {
    const flag = TEXT_STYLES[code];
    if (code === 0) style.clear();
    else if (flag) style.set(flag, flag);
    else if (code === 22) for (const name of ['bold', 'dim']) style.delete(name);
    else if (code === 23 || code === 24) style.delete(TEXT_STYLES[code - 20] ?? '');
    else if (code === 38 || code === 48) {
      const hue = codes.shift() === 5 ? mapPaletteToHue(codes.shift() ?? 0) : mapRgbToHue(codes.splice(0, 3));
      if (code === 38) style.set('hue', hue);
    } else if (code === 90) style.set('hue', 'dim');
    else if ((code >= 30 && code <= 39) || (code > 90 && code <= 97)) style.set('hue', HUES[code % 10] ?? '');
  }
}

/** The 256-colour palette consists of 16 named colours, a 6 × 6 × 6 colour cube, and greys. */
function mapPaletteToHue(index: number): string {
  if (index < 16) return HUES[index % 8] ?? '';
  return index < 232 ? mapRgbToHue([36, 6, 1].map((unit) => Math.floor((index - 16) / unit) % 6)) : 'dim';
}

/** Returns the nearest ANSI colour, whose number has one bit each for red, green and blue. */
function mapRgbToHue(rgb: readonly number[]): string {
  const middle = (Math.max(...rgb) + Math.min(...rgb)) / 2;
  return HUES[rgb.reduce((bits, part, index) => bits + (part > middle ? 1 << index : 0), 0)] ?? '';
}
