/**
 * Finds the values of running services that a plan would lose because a variable or an env file is missing on this
 * machine. Each use of such a missing source is called a gap. Pure.
 */
import { isPasswordName, maskedValue } from '../../model/access/passwords.js';
import { keyOf } from '../../model/words/rows.js';
import { isVersionOf } from '../../model/stack/payload-versions.js';
import { placeholdersIn } from '../../model/variables/placeholders.js';
import type { Difference } from '../../model/words/differences.js';
import type { StackSpecs } from '../stack-specs.js';
import type { VariableGap } from '../variables/uses.js';
import type { Plan } from './operations.js';

export interface LostValue {
  text: string;
  /** The loss may be intended, so it only causes a warning, and never stops a deploy. */
  isDoubtful: boolean;
}

const isBlank = (text: string | null): boolean => text === null || text === '""';
const hasPassword = ({ key, old }: Difference): boolean => old !== null && maskedValue(key, old) !== old;
const hasStoredValue = ({ old, new: next }: Difference): boolean =>
  placeholdersIn(old ?? '').length > placeholdersIn(next ?? '').length;

const CAUSES: Record<VariableGap['kind'], (source: string) => string> = {
  unset: (name) => `${name} is not set`,
  default: (name) => `${name} is not set`,
  file: (path) => `the stored variables of ${path} lack it`,
  'optional file': (path) => `the env file ${path} is missing`,
};

/** `absent`: the variables and env files that were already missing when the running release was deployed. */
export function lossesOf(
  { stack, operations }: Plan,
  { gaps = [], configs }: StackSpecs,
  absent: readonly string[],
): LostValue[] {
  const updates = operations.filter((one) => one.kind === 'service').filter(({ action }) => action === 'update');
  const losses = gaps.flatMap((gap): LostValue[] => {
    const [section, key, ...setting] = gap.keys;
    const lossOf = (what: string, isDoubtful = false): LostValue => ({
      text: `${what}, since ${CAUSES[gap.kind](gap.source)}`,
      isDoubtful,
    });
    const isNewGap = !absent.includes(gap.source);
    if (section === 'configs') {
      const base = configs.find((config) => config.key === key)?.name ?? '';
      const isChanged = updates.some(({ differences }) =>
        differences.some((one) => one.key.startsWith('configs') && isVersionOf(one.old ?? '', base)),
      );
      return isChanged && isNewGap && (gap.kind === 'unset' || isPasswordName(gap.source))
        ? [lossOf(`config ${base}`)]
        : [];
    }
    const service = section === 'services' ? updates.find(({ name }) => name === `${stack}_${key}`) : undefined;
    const { templates = {}, inherited = [] } = service?.current?.spec.environment_recipe ?? {};
    const written = new Set([...Object.keys(templates), ...inherited].map((name) => keyOf(['environment', name])));
    return (service?.differences ?? [])
      .filter((one) => isWithin(one.key, keyOf(setting)) && !isBlank(one.old))
      .filter((one) =>
        gap.kind === 'unset' || gap.kind === 'default'
          ? (setting[0] === 'environment' && isBlank(one.new)) || (isNewGap && isReplaced(one, gap))
          : isNewGap && one.new === null && !hasStoredValue(one) && !written.has(one.key),
      )
      .map((one) => lossOf(`${one.key} of ${stack}_${key}`, gap.kind === 'optional file' && !hasPassword(one)));
  });
  return [...new Map(losses.map((loss) => [loss.text, loss])).values()];
}

/**
 * Whether `key` is the setting `outer` or a part of it. The digest of project files (".files") does not count, since it
 * does not come from the stack file.
 */
const isWithin = (key: string, outer: string): boolean =>
  key === outer || (key.startsWith(outer) && /^[.[]/.test(key.slice(outer.length)) && !key.endsWith('].files'));

/**
 * Whether the missing variable loses the old value. A default such as "changeme" in place of a password counts as a
 * loss.
 */
function isReplaced(difference: Difference, { kind, source, keys }: VariableGap): boolean {
  const hadPassword = isPasswordName(source) || (keys[2] === 'environment' && hasPassword(difference));
  return kind === 'unset' || (hadPassword && !keepsPasswords(difference));
}

/** Whether a URL keeps its credentials, as when only its port has changed. */
const keepsPasswords = ({ old, new: next }: Difference): boolean => {
  const [login] = /:\/\/\S+@/.exec(old ?? '') ?? [];
  return login !== undefined && next?.includes(login) === true;
};
