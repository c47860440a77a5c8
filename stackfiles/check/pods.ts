/**
 * Validates pods: services that share a network namespace. A member has `network_mode: service:NAME`, and the service
 * NAME is the owner of the namespace.
 */
import { ROUTE_LABEL } from '../../model/labels.js';
import { NOT_IN_PODS } from '../../model/task/pod.js';
import { volumeKeysOf } from '../convert/volume-policies.js';
import { whyMissing } from '../dependencies.js';
import type { ProblemCode } from '../problems.js';
import type { Project } from '../project.js';
import { networkOwnerOf } from '../schema/networks.js';
import { ownKeyPath } from '../schema/own-keys.js';
import type { ServiceConfig } from '../schema/service.js';

/** Reports at a YAML path, which also becomes the prefix of the message. */
interface Report {
  problem: (code: ProblemCode, path: string, message: string) => void;
  warn: (path: string, message: string) => void;
}

/**
 * In a container that joins another network namespace, the engine refuses the first list of keys, and ignores the
 * second.
 */
const REFUSED = ['ports', 'hostname', 'dns', 'extra_hosts'] as const;
const WITHOUT_EFFECT = ['domainname', 'dns_search', 'dns_opt'] as const;

export function checkPods(project: Project, report: Report): void {
  const inPods = new Set<string>();
  for (const [key, member] of Object.entries(project.services)) {
    const name = networkOwnerOf(member);
    if (name === undefined) continue;
    const refuse = (code: ProblemCode, why: string): void =>
      report.problem(code, `services.${key}.network_mode`, `"service:${name}" cannot be used: ${why}`);
    const owner = Object.hasOwn(project.services, name) ? project.services[name] : undefined;
    if (!owner) refuse('REFERENCE', whyMissing(project, name, key));
    else if (networkOwnerOf(owner) !== undefined) refuse('VALUE', `it leads to no service with a network of its own`);
    else {
      const why = whyUnpaired(member, owner, name);
      if (why !== undefined) refuse('VALUE', why);
      checkOwnKeys(project, key, name, report);
      if (!isJob(member)) inPods.add(key).add(name);
    }
  }
  for (const key of inPods) {
    for (const option of ['x-canary', 'x-autoscale'] as const) {
      if (!project.services[key]?.deploy?.[option]) continue;
      const why = `services that share a network cannot have it, since ${NOT_IN_PODS[option]}`;
      report.problem('VALUE', ownKeyPath(project.source.places, key, option), why);
    }
  }
}

const isJob = ({ deploy }: ServiceConfig): boolean => deploy?.mode?.endsWith('-job') ?? false;
const isGlobal = ({ deploy }: ServiceConfig): boolean => deploy?.mode?.startsWith('global') ?? false;
const replicasOf = ({ deploy, scale }: ServiceConfig): number => deploy?.replicas ?? scale ?? 1;

/** Returns why the tasks of the member and of the owner cannot be paired one to one, or undefined if they can. */
function whyUnpaired(member: ServiceConfig, owner: ServiceConfig, name: string): string | undefined {
  if (isJob(owner)) return `${name} is a job, so its network ends with its work`;
  if (isJob(member) && !isGlobal(member)) return undefined;
  if (isGlobal(member) !== isGlobal(owner)) return 'tasks are paired by node only if both services are global';
  const [own, theirs] = [replicasOf(member), replicasOf(owner)];
  if (isGlobal(member) || own === theirs || own === 0) return undefined;
  return `each replica joins the one of ${name} with the same number, so both need the same replica count, not ${own} and ${theirs}`;
}

function checkOwnKeys({ services, volumes, source }: Project, key: string, owner: string, report: Report): void {
  const member = services[key] ?? {};
  const path = `services.${key}`;
  const why = `${key} shares the network of ${owner}: move it to that service`;
  const has = (value: object | string = ''): boolean => Object.keys(value).length > 0;
  for (const one of REFUSED) if (has(member[one])) report.problem('VALUE', `${path}.${one}`, why);
  for (const one of WITHOUT_EFFECT)
    if (has(member[one])) report.warn(`${path}.${one}`, `it has no effect, since ${why}`);
  if (has(member.deploy?.['x-route'])) report.problem('VALUE', ownKeyPath(source.places, key, 'x-route'), why);
  if (has(member.deploy?.labels?.[ROUTE_LABEL])) report.problem('VALUE', `${path}.deploy.labels.${ROUTE_LABEL}`, why);
  for (const volume of volumeKeysOf(member)) {
    const { method, service = key } = volumes[volume]?.['x-backup'] || {};
    if (method !== 'postgres' || service !== key || isJob(member)) continue;
    const message = `the method postgres connects to ${key}, which has no address of its own: use the method dump`;
    report.problem('VALUE', `volumes.${volume}.x-backup`, message);
  }
}
