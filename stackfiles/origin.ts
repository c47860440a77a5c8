/** The scope in which a stack file is read: its variables, and the folder that its relative paths start from. */
import { listPlaceholderNames } from '../model/variables/placeholders.js';
import { createWarning, type Warning } from '../model/warnings/warning.js';

/** Values of variables, by name. */
export type Environment = Readonly<Record<string, string | undefined>>;

/** Variables that a file may refer to. */
export interface VariableScope {
  env: Environment;
  /**
   * Warnings and errors about variables from env files, by name. They are only reported if a stack file uses the
   * variable.
   */
  diagnostics: ReadonlyMap<string, VariableDiagnostic>;
  /** Collects the names of the variables that the files refer to. */
  used?: Set<string>;
}

/** The key of the diagnostic for all variables without a value, which an encrypted env file may define. */
export const ANY_UNSET_VARIABLE = '*';

export interface VariableDiagnostic {
  message: string;
  /** The variable's value cannot be read, so using it is an error. */
  unreadable: boolean;
}

/**
 * The scope of one file. An included or extended file has its own folder, and an included file also has its own
 * variables.
 */
export interface FileOrigin extends VariableScope {
  /** Absolute folder that relative paths start from. */
  folder: string;
}

/** Returns the variable's value. Names that every object has, such as "constructor", are not variables. */
export function getVariable(env: Environment, name: string): string | undefined {
  return Object.hasOwn(env, name) ? env[name] : undefined;
}

/** Returns the value of a variable, or an error if it cannot be read. */
export type VariableLookup = (name: string) => string | undefined | { error: string };

/** Returns a function that looks up variables for interpolation, and adds their diagnostics to `warnings`. */
export function createVariableLookup(
  { env, diagnostics, used }: VariableScope,
  warnings: Set<Warning>,
): VariableLookup {
  return (name) => {
    const value = getVariable(env, name);
    // An env file may have computed the value from variables that the cluster stores. The value then has placeholders
    // for them, and they count as used too.
    for (const usedName of [name, ...listPlaceholderNames(value ?? '')]) used?.add(usedName);
    const diagnostic = diagnostics.get(name) ?? (value === undefined ? diagnostics.get(ANY_UNSET_VARIABLE) : undefined);
    if (diagnostic?.unreadable) return { error: diagnostic.message };
    if (diagnostic) warnings.add(createWarning('env_value_incomplete', diagnostic.message));
    return value;
  };
}
