/** Finds the keys of stack files in their schema, and changes one of them in a file. */
import { listAlternatives, type ValueForm } from '../../../stackfiles/schema/form.js';
import { stackFileForm } from '../../../stackfiles/schema/stack.js';
import type { Dice } from '../../dice.js';
import { invent, leastOf, nameIn } from './values.js';

export type StackFile = Readonly<Record<string, unknown>>;

/** One level on the way to a key. `name` is set for the field of a record. */
interface Step {
  within: ValueForm;
  name?: string;
}

export interface Key {
  /** Such as `services.*.ports.*.target`. */
  path: string;
  steps: readonly Step[];
  form: ValueForm;
}

export interface Edit {
  /** The key, with the names that the file has. */
  path: string;
  /** Undefined: the key is removed. */
  value: unknown;
  file: StackFile;
}

function keysBelow(form: ValueForm, steps: readonly Step[]): Key[] {
  return listAlternatives(form).flatMap((within): Key[] => {
    if (within.kind === 'list') return keysBelow(within.item, [...steps, { within }]);
    if (within.kind === 'map') return keysBelow(within.value, [...steps, { within }]);
    if (within.kind !== 'record') return [];
    return Object.entries(within.fields).flatMap(([name, field]) => {
      if (field.form.kind === 'refused' || field.isIgnored) return [];
      const way = [...steps, { within, name }];
      const path = way.map((step) => step.name ?? '*').join('.');
      return [{ path, steps: way, form: field.form }, ...keysBelow(field.form, way)];
    });
  });
}

/** Those at the top are left out, since each stands for many keys. */
export const KEYS: readonly Key[] = keysBelow(stackFileForm, []).filter(({ steps }) => steps.length > 1);

const isMapping = (value: unknown): value is StackFile =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** Gives the key a random value, in any of the places where it can stand. Makes its parents if they are missing. */
export function withKey(file: StackFile, key: Key, dice: Dice): Edit {
  const value = invent(key.form, key.path, dice);
  const names: string[] = [];
  const put = (old: unknown, [step, ...rest]: readonly Step[]): unknown => {
    if (!step) return value;
    const path = names.join('.');
    if (step.within.kind === 'list') {
      const [first, ...others] = Array.isArray(old) ? (old as unknown[]) : [];
      names.push('0');
      return [put(first, rest), ...others];
    }
    const mapping = isMapping(old) ? old : leastOf(step.within, path, dice);
    const present = Object.keys(mapping);
    const name = step.name ?? (present.length > 0 ? dice.pick(present) : nameIn(path, dice));
    names.push(name);
    return { ...mapping, [name]: put(mapping[name], rest) };
  };
  const changed = put(file, key.steps) as StackFile;
  return { path: names.join('.'), value, file: changed };
}

/** Returns an edit for each key that the file has, which removes it. */
export function removals(file: StackFile): Edit[] {
  return Object.entries(file).flatMap(([name, inner]) => {
    const { [name]: _, ...rest } = file;
    const deeper = (isMapping(inner) ? removals(inner) : []).map((edit) => ({
      ...edit,
      path: `${name}.${edit.path}`,
      file: { ...file, [name]: edit.file },
    }));
    return [{ path: name, value: undefined, file: rest }, ...deeper];
  });
}

/** Few of all keys are in a file, but they are the ones that users change most. So they get half of the edits. */
export function anyEdit(file: StackFile, dice: Dice): Edit {
  if (dice.chance(500)) return withKey(file, dice.pick(KEYS), dice);
  const removal = dice.pick(removals(file));
  const names = removal.path.split('.');
  const key = KEYS.find(
    ({ steps }) => steps.length === names.length && steps.every(({ name }, at) => (name ?? names[at]) === names[at]),
  );
  return key && dice.chance(500) ? withKey(file, key, dice) : removal;
}
