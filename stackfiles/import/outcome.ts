/**
 * `swarm stack env import` moves the variables of an env file into the cluster, and must check that this changes
 * nothing. So this file predicts what a deploy of the stack files (the `Project`) would run, with the variable values
 * that its tasks would get, and compares two such outcomes. Pure.
 */
import { isDeepStrictEqual } from 'node:util';
import { tryCall } from '../../lib/errors.js';
import { getInheritedMethod } from '../../model/stack/backup.js';
import { expandContainerSpec, expandPayload, type TemplateContext } from '../../model/template/template.js';
import { describeDecisions } from '../../model/variables/deciding-values.js';
import { fillPlaceholders, listPayloadVariables } from '../../model/variables/placeholders.js';
import { diffServiceSpecs, type SettingDifference } from '../../model/words/differences.js';
import { VARIABLES_LABEL } from '../../model/labels.js';
import type { VariableList } from '../../proto/gen/swarm/v1/VariableList.js';
import { makeServiceSpec } from '../../proto/objects.js';
import type { ServiceSpec } from '../../proto/types.js';
import { withSecretValues } from '../builds.js';
import { convertProject } from '../convert/convert.js';
import { fillServiceTexts } from '../convert/variables.js';
import { withDefaultUpdateOrders } from '../convert/default-orders.js';
import { examineStack, type LoadInput } from '../load.js';
import { StackFileError, type StackFileProblem } from '../problems.js';
import type { Project } from '../project.js';
import type { StackObject } from '../stack-specs.js';

export interface DeployOutcome {
  /** If the stack files have problems, the other fields are empty. */
  problems: readonly StackFileProblem[];
  /**
   * `decisions`: what the cluster detects from a container's command and environment, such as the kind of server that
   * it runs.
   */
  services: ReadonlyMap<string, { spec: ServiceSpec; decisions: ReturnType<typeof describeDecisions> }>;
  /** Networks, secrets, configs and builds, by titles such as "secret key". */
  objects: ReadonlyMap<string, unknown>;
}

export interface OutcomeDifference {
  /** Where the outcomes differ, such as "command of shop_web". */
  location: string;
  /** Absent for settings that may contain the value of a sealed variable. */
  values?: Pick<SettingDifference, 'old' | 'new'>;
}

export interface OutcomeInput {
  input: LoadInput;
  stack: string;
  /** The known values of sealed variables. The other sealed variables stay placeholders. */
  values: ReadonlyMap<string, string>;
}

/** A dummy task for expanding templates. Its values do not matter, since both sides of a comparison use it. */
const DUMMY_TASK: TemplateContext = {
  Service: { ID: 'service', Name: 'service', Labels: {} },
  Node: { ID: 'node', Hostname: 'node', Platform: { Architecture: 'x86_64', OS: 'linux' } },
  Task: { ID: 'task', Name: 'task', Slot: '1' },
};

/**
 * Predicts the deploy, given the variables that the cluster has `stored` for the stack. Fields that only record where
 * the values come from (`environment_recipe`, `variables`) are cleared, since they always change with an import.
 */
export async function predictOutcome(
  { input, stack, values }: OutcomeInput,
  stored: VariableList,
): Promise<DeployOutcome> {
  const { project, builds, problems } = examineStack({ ...input, stored });
  const toFailedOutcome = (problems: readonly StackFileProblem[]) => ({
    problems,
    services: new Map(),
    objects: new Map(),
  });
  if (problems.length > 0) return toFailedOutcome(problems);
  const findValue = (name: string): string | undefined => {
    const variable = project.source.stored.get(name);
    return variable && (variable.is_plain ? variable.value : values.get(name));
  };
  try {
    const specs = convertProject(project, stack);
    const { services: servicesWithUpdateOrders } = await withDefaultUpdateOrders(
      { ...specs, services: specs.services.map((spec) => dropProjectMounts(makeServiceSpec(spec), project)) },
      [],
    );
    const services = specs.services.map((original, index) => {
      const { update_config = null, rollback_config = null } = servicesWithUpdateOrders[index] ?? {};
      const spec = makeServiceSpec({ ...original, update_config, rollback_config, environment_recipe: null });
      const { container_spec: container } = spec.task_template;
      const { env } = tryTemplate(container, () => expandContainerSpec(container, DUMMY_TASK));
      const task_template = { ...spec.task_template, container_spec: { ...container, env, variables: [] } };
      const filled = fillServiceTexts({ ...spec, task_template }, findValue);
      return [spec.name, { spec: filled, decisions: describeDecisions(container) }] as const;
    });
    const objects = new Map<string, unknown>([
      ...specs.networks.map((network) => [`network ${network.key}`, network] as const),
      ...[...specs.secrets, ...specs.configs].map(
        (item) => [`${item.kind} ${item.key}`, fillSecretOrConfig(item, findValue)] as const,
      ),
      ...builds.map((build) => [`build of ${stack}_${build.service}`, withSecretValues(build, findValue)] as const),
    ]);
    return { problems, services: new Map(services), objects };
  } catch (error) {
    if (error instanceof StackFileError) return toFailedOutcome(error.problems);
    throw error;
  }
}

/**
 * Removes the bind mounts of files beside the stack files. A deploy uploads these files to the nodes, so such mounts
 * must not prevent the default update order `start-first`.
 */
function dropProjectMounts(spec: ServiceSpec, { source: { projectPaths } }: Project): ServiceSpec {
  const { container_spec: container } = spec.task_template;
  const mounts = container.mounts.filter(({ source }) => !projectPaths.has(source));
  return { ...spec, task_template: { ...spec.task_template, container_spec: { ...container, mounts } } };
}

function fillSecretOrConfig(secretOrConfig: StackObject, findValue: (name: string) => string | undefined): object {
  const original = secretOrConfig.data.toString();
  const functions = { env: (name: string) => name, secret: (name: string) => name, config: (name: string) => name };
  const text = secretOrConfig.templating
    ? tryTemplate(original, () => expandPayload(original, DUMMY_TASK, functions, secretOrConfig.key))
    : original;
  const data = listPayloadVariables(secretOrConfig).length > 0 ? fillPlaceholders(text, findValue) : text;
  return { ...secretOrConfig, data, labels: { ...secretOrConfig.labels, [VARIABLES_LABEL]: '' } };
}

/** Returns the unexpanded value if a template needs data that only a real task has. */
function tryTemplate<Value>(original: Value, expand: () => Value): Value {
  return tryCall(expand) ?? original;
}

/**
 * Returns the settings that differ. `x-backup` is a volume's backup configuration, and its `method` says how the data
 * is saved. A changed method changes most other keys of `x-backup`. Only the method is reported, since the rest would
 * hide it. If the whole stack is backed up (`stack_backup`), a volume without a method gets the stack's.
 */
function compareSettings(old: ServiceSpec, next: ServiceSpec): SettingDifference[] {
  const differences = diffServiceSpecs(old, next);
  const methods = differences.filter(({ key }) => key.endsWith('.x-backup.method'));
  const defaultMethod = next.stack_backup && getInheritedMethod(next.stack_backup);
  return [
    ...methods.map((item) => ({ ...item, new: item.new ?? defaultMethod })),
    ...differences.filter(({ key }) => !methods.some((item) => key.startsWith(item.key.replace(/method$/, '')))),
  ];
}

/**
 * Matches the settings into which nodes insert variable values when a task starts. These may be secret, so their values
 * are not shown.
 */
const NODE_FILLED_KEY = /^(environment|command|entrypoint|healthcheck\.test|task_template)\b/;

/** Returns the differences between two outcomes. `before` must have no problems. */
export function compareOutcomes(before: DeployOutcome, after: DeployOutcome): OutcomeDifference[] {
  if (after.problems.length > 0)
    return after.problems.map(({ file, line }) => ({ location: `${file}:${line} (a deploy would refuse it)` }));
  const listKeys = (...maps: ReadonlyMap<string, unknown>[]) => [...new Set(maps.flatMap((map) => [...map.keys()]))];
  const serviceChanges = listKeys(before.services, after.services).flatMap((name): OutcomeDifference[] => {
    const [old, next] = [before.services.get(name), after.services.get(name)];
    if (!old || !next) return [{ location: `service ${name} (${old ? 'left out' : 'added'})` }];
    const settings = isDeepStrictEqual(old.spec, next.spec) ? [] : compareSettings(old.spec, next.spec);
    const decisions = Object.keys(old.decisions).filter((key) => old.decisions[key] !== next.decisions[key]);
    return [
      ...settings.map(({ key, ...values }) => ({
        location: `${key} of ${name}`,
        ...(!NODE_FILLED_KEY.test(key) && { values }),
      })),
      ...decisions.map((key) => ({ location: `the detected ${key} of ${name}` })),
    ];
  });
  const objectChanges = listKeys(before.objects, after.objects)
    .filter((title) => !isDeepStrictEqual(before.objects.get(title), after.objects.get(title)))
    .map((location) => ({ location }));
  return [...serviceChanges, ...objectChanges];
}
