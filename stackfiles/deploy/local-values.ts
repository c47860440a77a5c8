/** Compares the values of the machine that deploys with the stored ones, which take precedence. */
import { messageOf, swarmError } from '../../lib/errors.js';
import { groupBy } from '../../lib/group-by.js';
import { limits } from '../../lib/limits.js';
import { someOf } from '../../lib/some-of.js';
import { maskedValue } from '../../model/access/passwords.js';
import { hasDefault } from '../../model/defaults.js';
import { mayBeImportedValue } from '../../model/variables/imported.js';
import type { StoredVariable } from '../../proto/gen/swarm/v1/StoredVariable.js';
import type { LocalValue } from '../variables/local-values.js';
import type { Context } from './context.js';
import { previewSettings, readStoredVariables } from './variables.js';

type StoredByName = ReadonlyMap<string, StoredVariable>;

/** Returns warnings. Throws VARIABLE_CONFLICT, unless the swarm has earlier defaults. */
export async function checkLocalValues(
  context: Context,
  stack: string,
  localValues: readonly LocalValue[],
  settings: readonly { name: string }[],
): Promise<string[]> {
  const ignored = localValues.filter(({ name }) => !settings.some((setting) => setting.name === name));
  if (ignored.length === 0) return [];
  const stored = new Map((await readStoredVariables(context, stack)).variables.map((one) => [one.name, one]));
  const doubtful = ignored.filter((local) => !isKnownToMatch(local, stored.get(local.name)));
  const matching = await matchSealedValues(context, stack, doubtful, stored);
  const differing = doubtful.filter(({ name }) => !matching.has(name));
  const warnings = [...groupBy(differing, describeOrigin)].flatMap(([origin, [first, ...others]]) => {
    if (!first || first.origin === 'shell') return [];
    const names = someOf([first, ...others].map(({ name }) => name).sort());
    const why =
      first.origin === 'file' && first.isImported ? 'Deploys ignore it since the import' : 'The stored values win';
    return `${origin} differs from the stored variables in ${names}. ${why}. "swarm stack env set" changes them`;
  });
  const ofShell = differing.filter(({ origin }) => origin === 'shell');
  if (ofShell.length === 0) return warnings;
  const conflict = swarmError('VARIABLE_CONFLICT', {
    stack,
    values: ofShell
      .map((local) => `\n  ${describeConflict(local, stored.get(local.name))}${describeDerivation(local)}`)
      .join(''),
    flags: ofShell.map(({ name }) => `--set-env ${name}`).join(' '),
    names: ofShell.map(({ name }) => name).join(' '),
  });
  if (hasDefault(await context.cluster.getCluster({}, context.call), 'shell_conflicts_refused')) throw conflict;
  return [`this deploy ignores the shell: ${messageOf(conflict)}`, ...warnings];
}

const describeOrigin = (local: LocalValue): string => (local.origin === 'file' ? local.file : 'the shell');

function isKnownToMatch(local: LocalValue, variable: StoredVariable | undefined): boolean {
  if (!variable) return false;
  const isReadable = variable.is_plain || variable.shape === 'empty';
  const isImported = local.origin === 'file' && local.isImported;
  return local.readings.some(
    (value) => (isReadable && value === variable.value) || (isImported && mayBeImportedValue(variable, value)),
  );
}

/**
 * Returns the names of those that have a sealed value's very text. A dry run of `env set` keeps the version of such a
 * variable. So this asks nothing that a caller who may set the variable could not ask anyway.
 */
async function matchSealedValues(
  context: Context,
  stack: string,
  locals: readonly LocalValue[],
  stored: StoredByName,
): Promise<Set<string>> {
  const matching = new Set<string>();
  const sealed = locals.filter(({ name }) => stored.get(name)?.is_plain === false);
  for (let at = 0; sealed.some(({ readings }) => at < readings.length); at++) {
    const set = sealed.flatMap(({ name, readings: { [at]: value } }) =>
      value === undefined || matching.has(name) || Buffer.byteLength(value) > limits.variable_bytes_max
        ? []
        : ({ name, value, generate: false, visibility: 'as_before' } as const),
    );
    if (set.length === 0) continue;
    const { variables } = await previewSettings(context, stack, set);
    const asked = new Set(set.map(({ name }) => name));
    for (const { name, secret_id } of variables)
      if (asked.has(name) && secret_id === stored.get(name)?.secret_id) matching.add(name);
  }
  return matching;
}

const describeDerivation = ({ file }: LocalValue): string =>
  file === undefined ? '' : ` (${file} builds it from other variables of the shell)`;

function describeConflict({ name, readings: [value = ''] }: LocalValue, variable: StoredVariable | undefined): string {
  if (!variable?.is_plain) return `${name}: another value in the shell than the sealed one`;
  const [own, stored] = [value, variable.value].map((text) => JSON.stringify(maskedValue(name, text)));
  return `${name}: ${own} in the shell, but ${stored} in the cluster`;
}
