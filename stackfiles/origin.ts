import { placeholdersIn } from '../model/variables/placeholders.js';

/** Values of variables, by name. */
export type Environment = Readonly<Record<string, string | undefined>>;

/** Variables that a file may refer to. */
export interface Variables {
  env: Environment;
  /** Warnings and errors about variables of env files, for when something refers to them. */
  remarks: ReadonlyMap<string, Remark>;
  /** Collects the names that the files refer to. */
  used?: Set<string>;
}
export interface Remark {
  message: string;
  /** The value of the variable cannot be read. */
  unreadable: boolean;
}

/**
 * The meaning of a file's text depends on where the file comes from. An included or extended file has its own folder,
 * and an included one has its own variables.
 */
export interface Origin extends Variables {
  /** Absolute folder that relative paths start from. */
  folder: string;
}

/** Returns the variable's value. Names that every object has, such as "constructor", are not variables. */
export function variable(env: Environment, name: string): string | undefined {
  return Object.hasOwn(env, name) ? env[name] : undefined;
}

/** Returns the value of a variable, or an error if it cannot be read. */
export type Lookup = (name: string) => string | undefined | { error: string };

/**
 * Returns a function that looks up variables for a value of a stack file, and adds remarks about them to `warnings`.
 */
export function lookupIn({ env, remarks, used }: Variables, warnings: Set<string>): Lookup {
  return (name) => {
    const value = variable(env, name);
    // A line of an env file may have built the value from stored ones.
    for (const one of [name, ...placeholdersIn(value ?? '')]) used?.add(one);
    const remark = remarks.get(name);
    if (remark?.unreadable) return { error: remark.message };
    if (remark) warnings.add(remark.message);
    return value;
  };
}
