/** Masks a password wherever its value appears, also where no name or pattern shows that it is one. Pure. */
import { HIDDEN } from '../../lib/hidden.js';
import { formatPlaceholder } from '../variables/placeholders.js';
import { createLogRedactor, keepText, type TextRedactor } from '../variables/redact.js';
import { maskPasswords, maskValue } from './passwords.js';

/** Returns the parts of `value` that `masked` has replaced. */
function listMaskedParts(value: string, masked: string): string[] {
  if (masked === value) return [];
  const [first = '', ...between] = masked.split(HIDDEN);
  const last = between.pop() ?? '';
  let rest = value.slice(first.length, value.length - last.length);
  const parts = between.map((text) => {
    const part = rest.slice(0, rest.indexOf(text, 1));
    rest = rest.slice(part.length + text.length);
    return part;
  });
  return [...parts, rest];
}

/** Returns the masker for all that a plan masks in these settings. Their keys are those of `maskValue`. */
export function createCopyMasker(settings: Iterable<readonly [key: string, value: string]>): TextRedactor {
  const values = new Map<string, string>();
  const templates: string[] = [];
  for (const [key, value] of settings)
    for (const password of new Set(
      [maskValue(key, value), maskPasswords(value)].flatMap((masked) => listMaskedParts(value, masked)),
    )) {
      const name = String(values.size);
      values.set(name, password);
      // A short password is only recognized with the text around it.
      templates.push(`${key.split('.').at(-1)}=${value.replaceAll(password, () => formatPlaceholder(name))}`);
    }
  return createLogRedactor({ values, templates, plainNames: new Set() }, () => HIDDEN) ?? keepText;
}
