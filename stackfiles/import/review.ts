/**
 * Checks that importing an env file into the cluster's stored variables does not change what a deploy does. Imported
 * variables are sealed (secret) by default, so the planner cannot read them; those that it must read have to be plain.
 * This file knows none of the rules that read values. It compares predicted deploys, and bisects to find the variables
 * that make a difference. Pure.
 */
import { resolve } from 'node:path';
import { someOf } from '../../lib/some-of.js';
import { maskedSpec, maskedValue } from '../../model/access/passwords.js';
import { splitVariableName } from '../../model/variables/names.js';
import { UNSET } from '../../model/words/rows.js';
import type { VariableList } from '../../proto/gen/swarm/v1/VariableList.js';
import type { Cluster } from '../../proto/types.js';
import { examineStack, type LoadInput } from '../load.js';
import { variable } from '../origin.js';
import { parseDotenv } from '../variables/dotenv.js';
import { parseEnvFile } from '../variables/env-file.js';
import {
  compareOutcomes,
  predictOutcome,
  type DeployOutcome,
  type OutcomeDifference,
  type OutcomeInput,
} from './outcome.js';

export interface EnvImport {
  stack: string;
  cluster: Cluster;
  /** The env file's path in the project, and the text that is imported, which may come from elsewhere. */
  file: string;
  text: string;
  /** The imported values by the names of their stored variables, in the order of the file. */
  values: ReadonlyMap<string, string>;
  /** The stack's variables now, and as the import would leave them. */
  before: VariableList;
  after: VariableList;
}

export interface ImportReview {
  /**
   * The variables that must be plain, and safely can be. Excludes variables in keys that reject a sealed value anyway.
   */
  plain: string[];
  /** One warning for each variable that still changes the deploy. No warning contains a sealed value. */
  warnings: string[];
}

type Culprits = Map<string, OutcomeDifference[]>;

export async function reviewImport(checkout: LoadInput, asked: EnvImport): Promise<ImportReview> {
  const { file, values, after } = asked;
  const given = { ...asked, input: supplyEnvFile(checkout, asked) };
  const names = [...values.keys()];
  /** Predicts a deploy that still reads the env file, with only these variables stored. */
  const predictPartial = (stored: readonly string[]): Promise<DeployOutcome> =>
    predictOutcome(given, {
      ...after,
      variables: unseal(after, names, values).variables.filter(
        ({ name }) => !values.has(name) || stored.includes(name),
      ),
      imported_files: after.imported_files.filter((one) => one !== file),
    });
  const predictSealed = (sealed: readonly string[]): Promise<DeployOutcome> =>
    predictOutcome(
      given,
      unseal(
        after,
        names.filter((name) => !sealed.includes(name)),
        values,
      ),
    );

  const [original, allPlain] = [await predictPartial([]), await predictSealed([])];
  const warnings: string[] = [];
  const [problem] = original.problems;
  if (problem)
    warnings.push(
      `${problem.file}:${problem.line} has a problem here, so the import cannot check that services get the same as from the file. Compare "swarm stack plan" before the next deploy`,
    );
  else if (compareOutcomes(original, allPlain).length > 0) {
    // A value can refer only to earlier variables. So in reverse order, no line that is still read from the file refers
    // to a stored variable.
    const culprits = await findCulprits(names.toReversed(), original, predictPartial);
    for (const name of names) {
      const differences = culprits.get(name);
      if (differences)
        warnings.push(`${name} changes ${listPlaces(differences)}${explainValue(name, checkout, asked)}`);
    }
    const lastRead = await predictPartial(names);
    const lost = lastRead.problems.length > 0 ? [] : compareOutcomes(lastRead, allPlain);
    if (lost.length > 0) warnings.push(`deploys no longer read ${file}, which changes ${listPlaces(lost)}`);
  }
  if (allPlain.problems.length > 0) return { plain: [], warnings };

  const { misplaced } = examineStack({ ...given.input, stored: after }).project.source.stored;
  const sealed = after.variables
    .filter(({ name, is_plain }) => values.has(name) && !is_plain && !misplaced.has(name))
    .map(({ name }) => name);
  const hasPasswordForm = (name: string): boolean => maskedValue(name, values.get(name) ?? '') !== values.get(name);
  // If making either of two variables plain would suffice, the later one is chosen. So likely passwords come first.
  const ordered = [...sealed.filter(hasPasswordForm), ...sealed.filter((name) => !hasPasswordForm(name))];
  const plain: string[] = [];
  for (const [name, differences] of await findCulprits(ordered, allPlain, predictSealed)) {
    const wasSealed = asked.before.variables.some((one) => one.name === name && !one.is_plain && one.shape !== 'empty');
    if (wasSealed || hasPasswordForm(name) || (await isUsedAsPassword(name, given, after)))
      warnings.push(
        `${name} is sealed, which changes ${someOf(differences.map(describe), PLACES_MAX)}. ` +
          `To avoid that, import with --plain ${splitVariableName(name).key}, or move any password in it to a variable of its own`,
      );
    else plain.push(name);
  }
  return { plain, warnings };
}

/**
 * Returns an input that reads the imported text in place of the env file. Unreadable files of secrets get dummy
 * content, since they may exist only on the machine that deploys.
 */
function supplyEnvFile(input: LoadInput, { file, text }: EnvImport): LoadInput {
  const isImported = (path: string): boolean =>
    resolve(input.workingDir ?? '', path) === resolve(input.workingDir ?? '', file);
  const contents = new Map<string, Uint8Array>();
  const readOrInvent = (path: string): Uint8Array => {
    try {
      return input.readData?.(path) ?? Buffer.from(input.readFile(path));
    } catch {
      return Buffer.from(path);
    }
  };
  return {
    ...input,
    readFile: (path) => (isImported(path) ? text : input.readFile(path)),
    fileExists: (path) => isImported(path) || input.fileExists?.(path) === true,
    readData: (path) => {
      const data = contents.get(path) ?? readOrInvent(path);
      contents.set(path, data);
      return data;
    },
  };
}

function unseal(list: VariableList, names: readonly string[], values: EnvImport['values']): VariableList {
  const variables = list.variables.map((one) =>
    names.includes(one.name) ? { ...one, is_plain: true, value: values.get(one.name) ?? '' } : one,
  );
  return { ...list, variables };
}

/**
 * Adds the names in order, and skips each name that makes the outcome differ from `expected`. Returns the skipped names
 * with their differences. Bisects like `git bisect`, since most variables make no difference.
 */
async function findCulprits(
  names: readonly string[],
  expected: DeployOutcome,
  predict: (added: readonly string[]) => Promise<DeployOutcome>,
): Promise<Culprits> {
  const culprits: Culprits = new Map();
  const harmless: string[] = [];
  const add = async (part: readonly string[]): Promise<void> => {
    const [first] = part;
    if (first === undefined) return;
    const differences = compareOutcomes(expected, await predict([...harmless, ...part]));
    if (differences.length === 0) harmless.push(...part);
    else if (part.length === 1) culprits.set(first, differences);
    else {
      await add(part.slice(0, part.length >> 1));
      await add(part.slice(part.length >> 1));
    }
  };
  await add(names);
  return culprits;
}

/** Whether the files pass the variable to a secret, or to a key or flag that is named like a password. */
async function isUsedAsPassword(name: string, given: OutcomeInput, after: VariableList): Promise<boolean> {
  const marker = 'marker0of0the0value';
  const others = [...given.values.keys()].filter((one) => one !== name);
  const { services, objects } = await predictOutcome(
    { ...given, values: new Map([[name, marker]]) },
    unseal(after, others, given.values),
  );
  const count = (value: unknown): number => JSON.stringify(value).split(marker).length - 1;
  return (
    [...services.values()].some(({ spec }) => count(maskedSpec(spec)) < count(spec)) ||
    [...objects].some(([title, object]) => title.startsWith('secret ') && count(object) > 0)
  );
}

const PLACES_MAX = 3;

const listPlaces = (differences: readonly OutcomeDifference[]): string =>
  someOf([...new Set(differences.map(({ place }) => place))], PLACES_MAX);

const describe = ({ place, values }: OutcomeDifference): string =>
  values ? `${place} (${values.old ?? UNSET} -> ${values.new ?? UNSET})` : place;

/** Returns the likely reason why even a plain variable differs from its line in the file. */
function explainValue(name: string, { env }: LoadInput, { text, values }: EnvImport): string {
  const { key } = splitVariableName(name);
  const value = values.get(name) ?? '';
  const [raw, parsed] = [parseEnvFile(text, {}), parseDotenv(text, {})].map(({ variables }) => variables.get(key));
  if ((variable(env, key) ?? value) !== value) return ': this shell has another value, and a stored one wins';
  if (value.includes('{{')) return ': a template in a stored value is not expanded. Write it in the stack file';
  if (parsed?.replace(/\r\n?/g, '\n') === value && parsed !== value) return ': the import drops its carriage returns';
  if (raw !== undefined && raw !== value)
    return ': the import reads quotes, "$" and "#" as Compose does. To keep them as a short env_file does, add --raw';
  return /["'\\#]/.test(value) ? ': quotes, "\\" and "#" in a stored value are ordinary characters' : '';
}
