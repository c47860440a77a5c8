/** For tests: specifications with a marker in their hidden fields. The fields come from the .proto files and the rules. */
import { isDeepStrictEqual } from 'node:util';
import { SwarmError } from '../../lib/errors.js';
import type { Random } from '../../lib/random.js';
import { toValidatedSpec } from '../../manager/rules/specs/service-writes.js';
import { hideSpecValues } from '../../model/access/hiding.js';
import { blanks } from '../../proto/gen/blanks.js';
import { getMessageFields } from '../../proto/messages.js';
import { makeServiceSpec } from '../../proto/objects.js';
import type { ServiceSpec } from '../../proto/types.js';

/** Leads to a text. A number is the index in a list. */
type Path = readonly (string | number)[];

/** Is a valid variable, path and word of a command. Maps get the key "pin". */
const textWith = (marker: string): string => `/pin=${marker}?token=${marker}`;

/** Returns a message with every field that leads to a text. A list has two texts, since a first word may be open. */
function filled(message: string): object {
  const fields = Object.entries(getMessageFields(message)).flatMap(([name, { type, rule, keyType }]) => {
    const inner = [`${message}.${type}`, type].find((one) => one in blanks);
    if (type !== 'string' && inner === undefined) return [];
    const value = inner === undefined ? textWith('x') : filled(inner);
    const list = inner === undefined ? [value, value] : [value];
    return [[name, keyType ? { pin: value } : rule === 'repeated' ? list : value]];
  });
  return Object.fromEntries(fields) as object;
}

const partOf = (value: unknown, step: Path[number]): unknown => Reflect.get(Object(value) as object, step);

function changedTexts(whole: unknown, shown: unknown, path: Path = []): Path[] {
  if (isDeepStrictEqual(whole, shown)) return [];
  if (typeof whole !== 'object' || whole === null) return [path];
  return Object.entries(whole).flatMap(([key, part]) =>
    changedTexts(part, partOf(shown, key), [...path, Array.isArray(whole) ? Number(key) : key]),
  );
}

const everything = filled('ServiceSpec');
const paths = changedTexts(makeServiceSpec(everything), hideSpecValues(makeServiceSpec(everything)));

/** Names the field, so that a leak tells where it comes from. */
const markerAt = (marker: string, path: Path): string => [marker, ...path].join('.');

/** One for each hidden field. */
export const allMarkers = (marker: string): string[] => paths.map((path) => markerAt(marker, path));

/** Stands for a text that must be there, and gets a marker. */
export const TO_MARK = '/to-mark';

function withText(value: unknown, [step, ...rest]: Path, text: string): unknown {
  if (step === undefined) return value && value !== TO_MARK ? value : text;
  const part = withText(partOf(value, step), rest, text);
  if (typeof step === 'string') return { ...(value as object), [step]: part };
  return Object.assign([...((value ?? []) as unknown[])], { [step]: part });
}

/**
 * Marks every hidden field that `base` leaves empty, as far as the result is valid and `fits`. Some fields exclude each
 * other, so chance decides which come first.
 */
export function marked(
  base: object,
  marker: string,
  random: Random,
  fits: (spec: ServiceSpec) => boolean,
): ServiceSpec {
  const start = random.int(paths.length);
  const order = [...paths.slice(start), ...paths.slice(0, start)];
  let spec = toValidatedSpec(base);
  // A field may need another one that comes later.
  for (const path of [...order, ...order]) {
    const next = withText(spec, path, textWith(markerAt(marker, path))) as object;
    if (JSON.stringify(next).includes('[null')) continue; // a second word without a first
    try {
      if (fits(toValidatedSpec(next))) spec = toValidatedSpec(next);
    } catch (error) {
      if (!(error instanceof SwarmError)) throw error;
    }
  }
  return spec;
}
