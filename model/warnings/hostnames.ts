/** Finds programs that keep their data under their host name, if that name can change. */
import { collectItems } from '../../lib/listing.js';
import { findProgramByImage } from '../../lib/programs.js';
import type { Service, ServiceSpec, Task } from '../../proto/types.js';
import { createQuestion } from '../questions/question.js';
import { listSlotHostnames, getsDefaultHostname, hasOwnHostname, outlastsTask } from '../task/hostname.js';
import type { ProposedChanges, WarningRuleAccess } from './proposal.js';
import type { Risk } from './risk.js';
import { createWarning } from './warning.js';

function keepsDataUnderHostname({ task_template: template }: ServiceSpec): boolean {
  const { image, env, mounts } = template.container_spec;
  const fixedBy = findProgramByImage(image)?.dataByHostname?.fixedBy;
  if (!fixedBy || [image, ...env].some((text) => fixedBy.test(text))) return false;
  return hasOwnHostname(template) && mounts.some(outlastsTask);
}

const getHostname = ({ task_template }: ServiceSpec): string => task_template.container_spec.hostname;

const findProgram = ({ task_template }: ServiceSpec) => findProgramByImage(task_template.container_spec.image);

const describeRisk = (spec: ServiceSpec, risk: string, remedy: string): string =>
  `${spec.name}: ${findProgram(spec)?.name} keeps its data under its host name, which changes ${risk}. It then starts empty. ${remedy}`;

const adviseKeeping = (hostname: string): string => `Set "hostname: '${hostname}'" to keep its present data`;

const hasInheritedHostname = (tasks: readonly Task[]): boolean =>
  listSlotHostnames(tasks).some(({ isInherited }) => isInherited);

export async function listHostnameRisks(
  { services, removed = [] }: ProposedChanges,
  { cluster: api, call }: WarningRuleAccess,
): Promise<Risk[]> {
  const affected = services.filter(
    ({ spec, before }) =>
      keepsDataUnderHostname(spec) && (getHostname(spec) === '' || getHostname(spec) !== getHostname(before ?? spec)),
  );
  if (affected.length === 0) return [];
  const tasks = await collectItems((await api.listTasks({ filters: {} }, call)).tasks);
  return affected.flatMap(({ spec, before }): Risk | Risk[] => {
    const ask = (risk: string, remedy: string) =>
      createQuestion('EMPTY_DATA', [spec.name], describeRisk(spec, risk, remedy));
    const isPredecessor = (task: Task): boolean =>
      (before ? [spec.name] : removed).includes(task.service_name) && sharesData(task, spec);
    const predecessors = tasks.filter(isPredecessor);
    const names = listSlotHostnames(predecessors).map(({ hostname }) => hostname);
    const remedy = names.length === 1 ? adviseKeeping(names.join()) : undefined;
    if (before && getHostname(before) !== getHostname(spec)) {
      const present = getHostname(before) || names.join();
      if (predecessors.length === 0 || present === '' || present === getHostname(spec)) return [];
      const advice = getHostname(before) ? adviseKeeping(present) : remedy;
      return ask('with this update', advice ?? 'Leave the hostname unset to keep its present data');
    }
    const advice = remedy ?? 'Set a hostname';
    const isKept = getsDefaultHostname(spec);
    if (!isKept)
      return before && keepsDataUnderHostname(before) && !getsDefaultHostname(before)
        ? []
        : ask('with each new task', advice);
    if (!before) return names.length > 0 ? ask("with the service's name", advice) : [];
    return hasInheritedHostname(predecessors)
      ? createWarning('inherited_hostname', describeRisk(spec, 'if the service is removed', advice))
      : [];
  });
}

/** A set may have no host names. `tasks` are those of the service that the restore replaces. */
export function listRestoredHostnameWarnings(
  { spec, restored_hostnames }: Pick<Service, 'spec' | 'restored_hostnames'>,
  tasks: readonly Task[],
  isCopy: boolean,
): string[] {
  if (!keepsDataUnderHostname(spec) || getHostname(spec) !== '') return [];
  const losesInheritedName = hasInheritedHostname(tasks) && Object.keys(restored_hostnames).length === 0;
  if (!isCopy && !losesInheritedName) return [];
  const remedy = `Afterwards, set its hostname to the NAME of its folder ${findProgram(spec)?.dataByHostname?.folder}`;
  return [describeRisk(spec, isCopy ? 'in a copy' : 'with the restore', remedy)];
}

const sharesData = (task: Task, { task_template: { container_spec } }: ServiceSpec): boolean =>
  container_spec.mounts
    .filter(outlastsTask)
    .some(({ source }) => task.spec.container_spec.mounts.some((mount) => mount.source === source));
