/**
 * Validates the pods of a Compose project: services that share a network namespace. A member has `network_mode:
 * service:NAME`, and the service NAME is the owner of the namespace.
 */
import { ROUTE_LABEL } from '../../model/labels.js';
import { OPTIONS_FORBIDDEN_IN_PODS } from '../../model/task/pod.js';
import { createWarning, type Warning } from '../../model/warnings/warning.js';
import { listVolumeKeys } from '../convert/volume-policies.js';
import { explainMissingService } from '../dependencies.js';
import type { ProblemCode } from '../problems.js';
import type { Project } from '../project.js';
import { getNetworkOwnerKey } from '../schema/networks.js';
import { getExtensionKeyPath } from '../schema/extension-keys.js';
import type { ServiceConfig } from '../schema/service.js';

/** Reports at a YAML path, which also becomes the prefix of the message. */
interface ProblemReporter {
  addProblem: (code: ProblemCode, path: string, message: string) => void;
  warn: (path: string, message: Warning) => void;
}

/**
 * In a container that joins another network namespace, the engine refuses the first list of keys, and ignores the
 * second.
 */
const FORBIDDEN_KEYS = ['ports', 'hostname', 'dns', 'extra_hosts'] as const;
const IGNORED_KEYS = ['domainname', 'dns_search', 'dns_opt'] as const;

export function checkPods(project: Project, reporter: ProblemReporter): void {
  const podServices = new Set<string>();
  for (const [serviceKey, member] of Object.entries(project.services)) {
    const ownerKey = getNetworkOwnerKey(member);
    if (ownerKey === undefined) continue;
    const reject = (code: ProblemCode, reason: string): void =>
      reporter.addProblem(
        code,
        `services.${serviceKey}.network_mode`,
        `"service:${ownerKey}" cannot be used: ${reason}`,
      );
    const owner = Object.hasOwn(project.services, ownerKey) ? project.services[ownerKey] : undefined;
    if (!owner) reject('REFERENCE', explainMissingService(project, ownerKey, serviceKey));
    else if (getNetworkOwnerKey(owner) !== undefined)
      reject('VALUE', `it leads to no service with a network of its own`);
    else {
      const reason = findPairingProblem(member, owner, ownerKey);
      if (reason !== undefined) reject('VALUE', reason);
      checkMemberKeys(project, serviceKey, ownerKey, reporter);
      if (!isJob(member)) podServices.add(serviceKey).add(ownerKey);
    }
  }
  for (const serviceKey of podServices) {
    for (const option of ['x-canary', 'x-autoscale'] as const) {
      if (!project.services[serviceKey]?.deploy?.[option]) continue;
      const reason = `services that share a network cannot have it, since ${OPTIONS_FORBIDDEN_IN_PODS[option]}`;
      reporter.addProblem('VALUE', getExtensionKeyPath(project.source.positions, serviceKey, option), reason);
    }
  }
}

const isJob = ({ deploy }: ServiceConfig): boolean => deploy?.mode?.endsWith('-job') ?? false;
const isGlobal = ({ deploy }: ServiceConfig): boolean => deploy?.mode?.startsWith('global') ?? false;
const getReplicas = ({ deploy, scale }: ServiceConfig): number => deploy?.replicas ?? scale ?? 1;

/** Returns why the tasks of the member and of the owner cannot be paired one to one, or undefined if they can. */
function findPairingProblem(member: ServiceConfig, owner: ServiceConfig, ownerKey: string): string | undefined {
  if (isJob(owner)) return `${ownerKey} is a job, so its network ends with its work`;
  if (isJob(member) && !isGlobal(member)) return undefined;
  if (isGlobal(member) !== isGlobal(owner)) return 'tasks are paired by node only if both services are global';
  const [memberReplicas, ownerReplicas] = [getReplicas(member), getReplicas(owner)];
  if (isGlobal(member) || memberReplicas === ownerReplicas || memberReplicas === 0) return undefined;
  return `each replica joins the one of ${ownerKey} with the same number, so both need the same replica count, not ${memberReplicas} and ${ownerReplicas}`;
}

/**
 * Checks for options that a member cannot use, since it has no network of its own. `x-route` gives a service an HTTP
 * route. A volume's `x-backup` with the method `postgres` connects to the database over the network.
 */
function checkMemberKeys(
  { services, volumes, source }: Project,
  key: string,
  ownerKey: string,
  reporter: ProblemReporter,
): void {
  const member = services[key] ?? {};
  const path = `services.${key}`;
  const reason = `${key} shares the network of ${ownerKey}: move it to that service`;
  const isSet = (value: object | string = ''): boolean => Object.keys(value).length > 0;
  for (const option of FORBIDDEN_KEYS)
    if (isSet(member[option])) reporter.addProblem('VALUE', `${path}.${option}`, reason);
  for (const option of IGNORED_KEYS)
    if (isSet(member[option]))
      reporter.warn(`${path}.${option}`, createWarning('pod_member_option', `it has no effect, since ${reason}`));
  if (isSet(member.deploy?.['x-route']))
    reporter.addProblem('VALUE', getExtensionKeyPath(source.positions, key, 'x-route'), reason);
  if (isSet(member.deploy?.labels?.[ROUTE_LABEL]))
    reporter.addProblem('VALUE', `${path}.deploy.labels.${ROUTE_LABEL}`, reason);
  for (const volume of listVolumeKeys(member)) {
    const { method, service = key } = volumes[volume]?.['x-backup'] || {};
    if (method !== 'postgres' || service !== key || isJob(member)) continue;
    const message = `the method postgres connects to ${key}, which has no address of its own: use the method dump`;
    reporter.addProblem('VALUE', `volumes.${volume}.x-backup`, message);
  }
}
