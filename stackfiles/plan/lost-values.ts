/**
 * Finds the settings of running services whose values a deploy would lose because a variable or an env file is missing
 * on this machine. Each place in the stack file that uses such a missing source is a "gap", with its YAML path in
 * `keys`, and the name of the missing variable or file in `source`. Pure.
 */
import { isPasswordName, maskValue } from '../../model/access/passwords.js';
import { formatSettingKey } from '../../model/words/formatters.js';
import { isVersionName } from '../../model/stack/payload-versions.js';
import { listPlaceholderNames } from '../../model/variables/placeholders.js';
import type { SettingDifference } from '../../model/words/differences.js';
import type { StackSpecs } from '../stack-specs.js';
import type { VariableGap } from '../variables/uses.js';
import type { DeployPlan } from './operations.js';

export interface LostValue {
  text: string;
  /** Set if the loss may be intended, which makes it a question instead of a refusal. */
  doubtful?: { name: string; service: string };
}

const isBlank = (text: string | null): boolean => text === null || text === '""';
const hasPassword = ({ key, old }: SettingDifference): boolean => old !== null && maskValue(key, old) !== old;
/**
 * Whether the new setting refers to fewer stored variables than the old one. Each such reference is a placeholder in
 * the setting's text.
 */
const dropsStoredValue = ({ old, new: next }: SettingDifference): boolean =>
  listPlaceholderNames(old ?? '').length > listPlaceholderNames(next ?? '').length;

/**
 * The explanation for each kind of gap. `unset`: the variable has no value. `default`: its default is used. `file`:
 * variables that are stored in the cluster replace an env file, but lack one of its keys.
 */
const GAP_CAUSES: Record<VariableGap['kind'], (source: string) => string> = {
  unset: (name) => `${name} is not set`,
  default: (name) => `${name} is not set`,
  file: (path) => `the stored variables of ${path} lack it`,
  'optional file': (path) => `the env file ${path} is missing`,
};

/**
 * Returns the values that the plan would lose. `absent` lists the variables and env files that were already missing at
 * the last deploy.
 */
export function findLostValues(
  { stack, operations }: DeployPlan,
  { gaps = [], configs }: StackSpecs,
  absent: readonly string[],
): LostValue[] {
  const updates = operations.filter((item) => item.kind === 'service').filter(({ action }) => action === 'update');
  const losses = gaps.flatMap((gap): LostValue[] => {
    const [section, key, ...setting] = gap.keys;
    const createLoss = (what: string): LostValue => ({
      text: `${what}, since ${GAP_CAUSES[gap.kind](gap.source)}`,
    });
    const isNewGap = !absent.includes(gap.source);
    if (section === 'configs') {
      const baseName = configs.find((config) => config.key === key)?.name ?? '';
      const isChanged = updates.some(({ differences }) =>
        differences.some((item) => item.key.startsWith('configs') && isVersionName(item.old ?? '', baseName)),
      );
      return isChanged && isNewGap && (gap.kind === 'unset' || isPasswordName(gap.source))
        ? [createLoss(`config ${baseName}`)]
        : [];
    }
    const service = section === 'services' ? updates.find(({ name }) => name === `${stack}_${key}`) : undefined;
    const { templates = {}, inherited = [] } = service?.current?.spec.environment_recipe ?? {};
    /**
     * The environment variables that the running service has from `environment`, not from an env file. Its
     * `environment_recipe` records that.
     */
    const explicitKeys = new Set(
      [...Object.keys(templates), ...inherited].map((name) => formatSettingKey(['environment', name])),
    );
    return (service?.differences ?? [])
      .filter((item) => isWithin(item.key, formatSettingKey(setting)) && !isBlank(item.old))
      .filter((item) =>
        gap.kind === 'unset' || gap.kind === 'default'
          ? (setting[0] === 'environment' && isBlank(item.new)) || (isNewGap && isValueLost(item, gap))
          : isNewGap && item.new === null && !dropsStoredValue(item) && !explicitKeys.has(item.key),
      )
      .map((item) => ({
        ...createLoss(`${item.key} of ${stack}_${key}`),
        ...(gap.kind === 'optional file' &&
          !hasPassword(item) && {
            doubtful: { name: item.key.replace(/^environment[.[]|\]$/g, ''), service: `${stack}_${key}` },
          }),
      }));
  });
  return [...new Map(losses.map((loss) => [loss.text, loss])).values()];
}

/**
 * Whether `key` is the setting `outer` or a part of it. The digest of a mount's uploaded files (".files") does not
 * count, since it does not come from the stack file.
 */
export const isWithin = (key: string, outer: string): boolean =>
  key === outer || (key.startsWith(outer) && /^[.[]/.test(key.slice(outer.length)) && !key.endsWith('].files'));

/**
 * Whether the setting loses its old value because the variable is missing. A default such as "changeme" in place of a
 * password counts as a loss.
 */
function isValueLost(difference: SettingDifference, { kind, source, keys }: VariableGap): boolean {
  const hadPassword = isPasswordName(source) || (keys[2] === 'environment' && hasPassword(difference));
  return kind === 'unset' || (hadPassword && !keepsUrlCredentials(difference));
}

/** Whether a URL keeps its credentials, as when only its port has changed. */
const keepsUrlCredentials = ({ old, new: next }: SettingDifference): boolean => {
  const [credentials] = /:\/\/\S+@/.exec(old ?? '') ?? [];
  return credentials !== undefined && next?.includes(credentials) === true;
};
