/**
 * Checks that importing an env file into the cluster's stored variables does not change what a deploy does. Imported
 * variables are "sealed" by default: only tasks get their values, and the deploy command cannot read them. A variable
 * whose value the deploy command needs has to be "plain" (readable). To find these variables, this file predicts the
 * result of a deploy with and without sealing, and bisects for the variables that make a difference. Pure.
 */
import { resolve } from 'node:path';
import { formatShortList } from '../../lib/short-list.js';
import { maskSpec, maskValue } from '../../model/access/passwords.js';
import { splitVariableName } from '../../model/variables/names.js';
import { UNSET } from '../../model/words/formatters.js';
import type { VariableList } from '../../proto/gen/swarm/v1/VariableList.js';
import { examineStack, type LoadInput } from '../load.js';
import { getVariable } from '../origin.js';
import { parseDotenv } from '../variables/dotenv.js';
import { parseEnvFile } from '../variables/env-file.js';
import {
  compareOutcomes,
  predictOutcome,
  type DeployOutcome,
  type OutcomeDifference,
  type OutcomeInput,
} from './outcome.js';
import { createWarning, type Warning } from '../../model/warnings/warning.js';

export interface EnvImport {
  stack: string;
  /**
   * The env file's path as the stack file refers to it, and the text that is imported, which may come from elsewhere.
   */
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
   * The variables that must be plain, and safely can be. Excludes `misplaced` variables: those in keys of the stack
   * file that reject a sealed value anyway.
   */
  plain: string[];
  /** One warning for each variable that still changes the deploy. No warning contains a sealed value. */
  warnings: Warning[];
}

/** The variables that change the predicted deploy, each with the differences that it causes. */
type Culprits = Map<string, OutcomeDifference[]>;

export async function reviewImport(localFiles: LoadInput, envImport: EnvImport): Promise<ImportReview> {
  const { file, values, after } = envImport;
  const outcomeInput = { ...envImport, input: supplyEnvFile(localFiles, envImport) };
  const names = [...values.keys()];
  /** Predicts a deploy that still reads the env file, with only these variables stored. */
  const predictPartial = (stored: readonly string[]): Promise<DeployOutcome> =>
    predictOutcome(outcomeInput, {
      ...after,
      variables: withPlainVariables(after, names, values).variables.filter(
        ({ name }) => !values.has(name) || stored.includes(name),
      ),
      imported_files: after.imported_files.filter((item) => item !== file),
    });
  /** Predicts a deploy after the import, with only these imported variables sealed. */
  const predictSealed = (sealed: readonly string[]): Promise<DeployOutcome> =>
    predictOutcome(
      outcomeInput,
      withPlainVariables(
        after,
        names.filter((name) => !sealed.includes(name)),
        values,
      ),
    );

  const [original, allPlain] = [await predictPartial([]), await predictSealed([])];
  const warnings: Warning[] = [];
  const [problem] = original.problems;
  if (problem)
    warnings.push(
      createWarning(
        'import_unchecked',
        `${problem.file}:${problem.line} has a problem here, so the import cannot check that services get the same as from the file. Compare "swarm stack plan" before the next deploy`,
      ),
    );
  else if (compareOutcomes(original, allPlain).length > 0) {
    // A value can refer only to earlier variables. So in reverse order, no line that is still read from the file refers
    // to a stored variable.
    const culprits = await findCulprits(names.toReversed(), original, predictPartial);
    for (const name of names) {
      const differences = culprits.get(name);
      if (differences)
        warnings.push(
          createWarning(
            'import_changes_value',
            `${name} changes ${formatPlaces(differences)}${explainValueDifference(name, localFiles, envImport)}`,
          ),
        );
    }
    const allStored = await predictPartial(names);
    const lost = allStored.problems.length > 0 ? [] : compareOutcomes(allStored, allPlain);
    if (lost.length > 0)
      warnings.push(
        createWarning('import_replaces_file', `deploys no longer read ${file}, which changes ${formatPlaces(lost)}`),
      );
  }
  if (allPlain.problems.length > 0) return { plain: [], warnings };

  const { misplaced } = examineStack({ ...outcomeInput.input, stored: after }).project.source.stored;
  const sealed = after.variables
    .filter(({ name, is_plain }) => values.has(name) && !is_plain && !misplaced.has(name))
    .map(({ name }) => name);
  const looksLikePassword = (name: string): boolean => maskValue(name, values.get(name) ?? '') !== values.get(name);
  // If making either of two variables plain would suffice, `findCulprits` picks the later one. So likely passwords come
  // first, and stay sealed.
  const ordered = [...sealed.filter(looksLikePassword), ...sealed.filter((name) => !looksLikePassword(name))];
  const plain: string[] = [];
  for (const [name, differences] of await findCulprits(ordered, allPlain, predictSealed)) {
    const wasSealed = envImport.before.variables.some(
      (item) => item.name === name && !item.is_plain && item.shape !== 'empty',
    );
    if (wasSealed || looksLikePassword(name) || (await isUsedAsPassword(name, outcomeInput, after)))
      warnings.push(
        createWarning(
          'sealing_changes_rule',
          `${name} is sealed, which changes ${formatShortList(differences.map(describeDifference), LISTED_DIFFERENCES_MAX)}. ` +
            `To avoid that, import with --plain ${splitVariableName(name).key}, or move any password in it to a variable of its own`,
        ),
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
  const readOrDummy = (path: string): Uint8Array => {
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
    readData: (path) => contents.getOrInsertComputed(path, () => readOrDummy(path)),
  };
}

function withPlainVariables(list: VariableList, names: readonly string[], values: EnvImport['values']): VariableList {
  const variables = list.variables.map((item) =>
    names.includes(item.name) ? { ...item, is_plain: true, value: values.get(item.name) ?? '' } : item,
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
async function isUsedAsPassword(name: string, outcomeInput: OutcomeInput, after: VariableList): Promise<boolean> {
  const marker = 'marker0of0the0value';
  const others = [...outcomeInput.values.keys()].filter((item) => item !== name);
  const { services, objects } = await predictOutcome(
    { ...outcomeInput, values: new Map([[name, marker]]) },
    withPlainVariables(after, others, outcomeInput.values),
  );
  const countMarkers = (value: unknown): number => JSON.stringify(value).split(marker).length - 1;
  return (
    services.values().some(({ spec }) => countMarkers(maskSpec(spec)) < countMarkers(spec)) ||
    [...objects].some(([title, object]) => title.startsWith('secret ') && countMarkers(object) > 0)
  );
}

const LISTED_DIFFERENCES_MAX = 3;

const formatPlaces = (differences: readonly OutcomeDifference[]): string =>
  formatShortList([...new Set(differences.map(({ location }) => location))], LISTED_DIFFERENCES_MAX);

const describeDifference = ({ location, values }: OutcomeDifference): string =>
  values ? `${location} (${values.old ?? UNSET} -> ${values.new ?? UNSET})` : location;

/** Returns the likely reason why even a plain variable differs from its line in the file. */
function explainValueDifference(name: string, { env }: LoadInput, { text, values }: EnvImport): string {
  const { key } = splitVariableName(name);
  const value = values.get(name) ?? '';
  const [raw, parsed] = [parseEnvFile(text, {}), parseDotenv(text, {})].map(({ variables }) => variables.get(key));
  if ((getVariable(env, key) ?? value) !== value) return ': this shell has another value, and a stored one wins';
  if (value.includes('{{')) return ': a template in a stored value is not expanded. Write it in the stack file';
  if (parsed?.replace(/\r\n?/g, '\n') === value && parsed !== value) return ': the import drops its carriage returns';
  if (raw !== undefined && raw !== value)
    return ': the import reads quotes, "$" and "#" as Compose does. To keep them as a short env_file does, add --raw';
  return /["'\\#]/.test(value) ? ': quotes, "\\" and "#" in a stored value are ordinary characters' : '';
}
