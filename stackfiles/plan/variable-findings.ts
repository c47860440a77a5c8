/**
 * Finds the variables through which a deploy may give a service a value that nobody has chosen: those that are not set,
 * and those that had another value at the last deploy. The managers ask about them. Pure.
 */
import { formatSettingKey } from '../../model/words/formatters.js';
import type { VariableFinding } from '../../proto/gen/swarm/v1/VariableFinding.js';
import { OMITTED_VALUE } from '../capture.js';
import type { VariableMention } from '../variables/uses.js';
import { isWithin } from './lost-values.js';
import type { DeployPlan, ServiceOperation } from './operations.js';

/** The keys of a service under which a plan shows the differences too. It shows others, such as `mem_limit`, elsewhere. */
const SHOWN_KEYS = ['image', 'command', 'entrypoint', 'environment', 'labels', 'volumes', 'ports', 'healthcheck'];
/** The top-level keys whose objects a service names under the same key. */
const OBJECT_SECTIONS = ['volumes', 'networks', 'secrets', 'configs'];

type ServiceWrite = Extract<ServiceOperation, { action: 'create' | 'update' | 'unchanged' }>;

/** Returns the services in which the plan adds or changes the setting at `keys`. Where that is unclear, they count. */
function listAffectedServices({ stack, operations }: DeployPlan, keys: readonly string[]): ServiceWrite[] {
  const [section = '', serviceKey, key = '', childKey] = keys;
  const writes = operations.flatMap((operation) =>
    operation.kind === 'service' && (operation.action === 'create' || operation.action === 'update') ? operation : [],
  );
  const changes = (service: ServiceWrite, matches: (key: string) => boolean): boolean =>
    service.action === 'create' || service.differences.some((difference) => matches(difference.key));
  if (section !== 'services')
    return writes.filter((service) =>
      changes(service, (changed) => !OBJECT_SECTIONS.includes(section) || isWithin(changed, section)),
    );
  return writes.filter((service) => {
    if (service.name !== `${stack}_${serviceKey}`) return false;
    if (key === 'build')
      return service.spec.task_template.container_spec.never_pull && changes(service, (changed) => changed === 'image');
    if (!SHOWN_KEYS.includes(key))
      return changes(service, (changed) => !SHOWN_KEYS.some((shown) => isWithin(changed, shown)));
    const isMapping = childKey !== undefined && (key === 'environment' || key === 'labels');
    return changes(service, (changed) => isWithin(changed, formatSettingKey(isMapping ? [key, childKey] : [key])));
  });
}

const listNames = (services: readonly ServiceWrite[]): string[] => [...new Set(services.map(({ name }) => name))];

/** Whether a running service loses one of the sources that it mounts, or gets it at another path. */
function replacesMount({ current, spec }: ServiceWrite): boolean {
  const { mounts } = spec.task_template.container_spec;
  return (current?.spec.task_template.container_spec.mounts ?? []).some(
    (before) => !mounts.some(({ source, target }) => source === before.source && target === before.target),
  );
}

/** Returns each variable that has become empty, even if the plan changes no setting that has it. */
export function findUnsetVariables(plan: DeployPlan, mentions: readonly VariableMention[]): VariableFinding[] {
  const unset = mentions.filter(({ unsetUse }) => unsetUse !== undefined);
  return [...Map.groupBy(unset, ({ name }) => name)].map(([name, places]) => {
    const affected = places.map((place) => ({
      ...place,
      services: listAffectedServices(plan, place.keys).filter(
        (service) => !place.namesVolume || replacesMount(service),
      ),
    }));
    const risky = affected.filter(({ unsetUse, services }) => unsetUse !== 'other' && services.length > 0);
    const services = (risky.length > 0 ? risky : affected).flatMap((place) => place.services);
    return {
      name,
      services: listNames(services),
      use: risky[0]?.unsetUse ?? 'other',
      is_missing: !places[0]?.isIncomplete,
    };
  });
}

/** Keeps of each finding the services to which the plan gives another image. */
export function findAffectedBuilds(plan: DeployPlan, findings: readonly VariableFinding[]): VariableFinding[] {
  return findings.flatMap((finding) => {
    const services = finding.services.flatMap((name) =>
      listAffectedServices(plan, ['services', name.slice(plan.stack.length + 1), 'build']),
    );
    return services.length > 0 ? { ...finding, services: listNames(services) } : [];
  });
}

/** A number of tasks is often set for one deploy, and its default costs no data. */
const isScale = ([section, , ...setting]: readonly string[]): boolean =>
  section === 'services' && ['scale', 'deploy.replicas'].includes(setting.join('.'));

export interface ComparedValues {
  /** What the last deploy and this one have taken from their machines. Undefined if one of them is not known. */
  values: { before: ReadonlyMap<string, string>; after: ReadonlyMap<string, string> } | undefined;
  /** The variables that this deploy goes without, and those that the last one is known to have gone without. */
  absent: readonly string[];
  absentBefore: readonly string[];
  /** The variables whose values a user has chosen for this stack or this deploy: stored ones, and those of the shell. */
  chosen: ReadonlySet<string>;
}

/** Without the earlier values, a variable counts if it is missing, and a running service's setting with it changes. */
export function findChangedVariables(
  plan: DeployPlan,
  mentions: readonly VariableMention[],
  { values, absent, absentBefore, chosen }: ComparedValues,
): VariableFinding[] {
  return [...Map.groupBy(mentions, ({ name }) => name)].flatMap(([name, places]) => {
    const [before, after] = [values?.before.get(name), values?.after.get(name)];
    const differs = values
      ? before !== undefined && before !== after
      : absent.includes(name) && !absentBefore.includes(name);
    if (!differs || chosen.has(name)) return [];
    const services = places
      // An omitted value without a place belongs to an inactive service.
      .filter(({ keys }) => keys.length > 0 || ![before, after].includes(OMITTED_VALUE))
      .filter(({ keys }) => !isScale(keys))
      .flatMap(({ keys }) => listAffectedServices(plan, keys))
      .filter(({ action }) => values !== undefined || action === 'update');
    if (services.length === 0) return [];
    return { name, services: listNames(services), use: 'other' as const, is_missing: after === undefined };
  });
}
