/**
 * Declares flags as rows of a table. Each has a syntax, a description, and a function that applies its value to a
 * target, such as a specification.
 */
import { Option, type Command } from 'commander';

export interface FlagDefinition<Target> {
  option: Option;
  apply: (target: Target, value: unknown) => void;
}

type Apply<Target, Value> = (target: Target, value: Value, flag: string) => void;

export function textFlag<Target>(
  syntax: string,
  description: string,
  apply: Apply<Target, string>,
): FlagDefinition<Target> {
  const option = new Option(syntax, description);
  return { option, apply: (target, value) => apply(target, value as string, `--${option.name()}`) };
}

/** A flag that may be repeated. */
export function listFlag<Target>(
  syntax: string,
  description: string,
  apply: Apply<Target, string[]>,
): FlagDefinition<Target> {
  const option = new Option(syntax, description).argParser(collectValues);
  return { option, apply: (target, value) => apply(target, value as string[], `--${option.name()}`) };
}

/** A boolean flag, which also accepts `=false`, as in Docker. */
export function boolFlag<Target>(
  syntax: string,
  description: string,
  apply: Apply<Target, boolean>,
): FlagDefinition<Target> {
  const option = new Option(syntax, description);
  return { option, apply: (target, value) => apply(target, value as boolean, `--${option.name()}`) };
}

/** Shows flags under their own heading in the help. */
export function withHelpGroup<Target>(
  heading: string,
  flags: readonly FlagDefinition<Target>[],
): readonly FlagDefinition<Target>[] {
  for (const { option } of flags) option.helpGroup(heading);
  return flags;
}

export function collectValues(value: string, previous: string[] | undefined): string[] {
  return [...(previous ?? []), value];
}

export function addFlags<Target>(command: Command, flags: readonly FlagDefinition<Target>[]): Command {
  for (const { option } of flags) command.addOption(option);
  return command;
}

/**
 * Makes `x` true unless `--no-x` is given. Commander does so only for the flags that a command has before its parse
 * begins, and ours are loaded after that.
 */
export function setNegatedDefaults(command: Command): void {
  for (const option of command.options.filter(({ negate }) => negate)) {
    const name = option.attributeName();
    const isAlone = !command.options.some((other) => !other.negate && other.attributeName() === name);
    if (isAlone && command.getOptionValue(name) === undefined) command.setOptionValueWithSource(name, true, 'default');
  }
}

/** The booleans that Go accepts (strconv.ParseBool). */
const BOOLEAN_WORDS: readonly [word: string, value: boolean][] = [
  ...['1', 't', 'T', 'TRUE', 'true', 'True'].map((word): [string, boolean] => [word, true]),
  ...['0', 'f', 'F', 'FALSE', 'false', 'False'].map((word): [string, boolean] => [word, false]),
];

/** Lets every boolean flag of a command also accept `=true`, `=false` and the like, in its long and its short form. */
export function addBooleanAliases(command: Command): void {
  for (const option of command.options.filter(isSwitch)) {
    for (const [word, value] of BOOLEAN_WORDS) {
      const alias = new Option(`${option.long ?? ''}=${word}`).hideHelp();
      alias.negate = false; // Commander would treat `--no-…` as a negation
      if (option.short) alias.short = `${option.short}=${word}`;
      command.addOption(alias);
      const name = option.attributeName();
      command.on(`option:${alias.name()}`, () => {
        // `--no-trunc=false` has the same effect as no flag.
        if (option.negate) command.setOptionValueWithSource(name, !value, value ? 'cli' : 'default');
        // Commander applies what a flag implies whatever its value is, unless that value is a default.
        else command.setOptionValueWithSource(name, value, value || !impliesOthers(option) ? 'cli' : 'default');
      });
    }
  }
}

const impliesOthers = (option: Option): boolean => 'implied' in option && option.implied !== undefined;

const isSwitch = ({ required, optional, hidden }: Option): boolean => !required && !optional && !hidden;

/** Replaces commander's error `message` with Docker's if a boolean flag was given a value other than true or false. */
export function withBooleanValueError(message: string, command: Command | undefined): string {
  const [, flag = '', word = ''] = /unknown option '(--?[\w-]+)=(.*?)'/s.exec(message) ?? [];
  const option = command?.options.find(
    (candidate) => isSwitch(candidate) && [candidate.short, candidate.long].includes(flag),
  );
  return option ? `error: invalid argument "${word}" for "${option.flags}" flag: use true or false\n` : message;
}

/** Applies the flags that the user gave, in the order of the table. */
export function applyFlags<Target>(command: Command, flags: readonly FlagDefinition<Target>[], target: Target): void {
  for (const { option, apply } of flags) {
    const name = option.attributeName();
    if (command.getOptionValueSource(name) === 'cli') apply(target, command.getOptionValue(name));
  }
}

export function isFlagGiven<Target>(command: Command, { option }: FlagDefinition<Target>): boolean {
  return command.getOptionValueSource(option.attributeName()) === 'cli';
}

export function isAnyFlagGiven<Target>(command: Command, flags: readonly FlagDefinition<Target>[]): boolean {
  return flags.some((flag) => isFlagGiven(command, flag));
}

/**
 * Removes "(default …)" from the flags' help texts. This is for commands that change only the settings whose flags are
 * given: a default in the help would suggest that the other settings are reset to it.
 */
export function hideDefaultsInHelp(command: Command): void {
  const describeOption = (option: Option): string =>
    option.description.replace(/ \(default (?!0 = |equal)[^()]*\)$/, '');
  command.configureHelp({ ...command.configureHelp(), optionDescription: describeOption });
}
