/**
 * Validates a project after its files are merged. These checks cannot run earlier, because a later file may add what an
 * earlier file leaves out.
 */
import { suggestion } from '../../lib/suggestion.js';
import { checkForManagers } from './managers.js';
import { checkNetworks, defineIt } from './networks.js';
import { checkPods } from './pods.js';
import { checkRoutes } from './routes.js';
import { withDeclaredVolumes } from '../project-files/rewrite.js';
import { checkFolders } from './folders.js';
import { checkVolumePolicies } from './volume-policies.js';
import { ownerOfJob, preDeployName } from '../convert/pre-deploy.js';
import { mountPoint, type GrantConfig } from '../schema/objects.js';
import type { Position, ProblemCode } from '../problems.js';
import type { Project } from '../project.js';
import { ownKeyPath } from '../schema/own-keys.js';
import { warnAt, type ReadContext } from '../schema/read.js';
import type { ServiceConfig } from '../schema/service.js';
import { cleanTarget, parseTmpfs } from '../schema/short-forms.js';
import { parseCpus } from '../../lib/units.js';

interface CheckContext extends ReadContext {
  /**
   * The project is about to be deployed. So services need images that nodes can pull, and no settings that managers
   * would refuse.
   */
  toDeploy: boolean;
  toBuild: boolean;
  /** The name of the stack, if it has one. */
  stack: string | undefined;
}

export function checkProject(project: Project, context: CheckContext): void {
  for (const [name, service] of Object.entries(project.services)) {
    const path = `services.${name}`;
    const check: Check = {
      path,
      at: (...keys) => placeOf(project.source.places, [path, ...keys].join('.')),
      itemAt: (item) => context.itemPlaces.get(item),
      problem: (code, at, message) => context.problems.add(code, at, message),
      isDefined: (section, key) =>
        Object.hasOwn(project[section], key) ||
        [section, `${section}.${key}`].some((tried) => context.refused.has(tried)),
    };
    const isTried = ['image', 'build'].some((key) => context.refused.has(`${path}.${key}`));
    if (service.image !== undefined || !isTried) checkImage(project, service, check, context);
    checkMode(service, check);
    checkResources(service, check);
    checkMounts(project, service, check);
    checkGrants(project, service, check);
    checkDependencies(project, service, check);
    checkPreDeploy(project, name, check);
    if (service.healthcheck?.disable && service.healthcheck.test?.length) {
      const message = `${path}.healthcheck: "test" and "disable: true" exclude each other`;
      check.problem('VALUE', check.at('healthcheck', 'disable'), message);
    }
  }
  const isRefused = (path: string): boolean => context.refused.has(path);
  const at = (path: string): Position => placeOf(project.source.places, path);
  const warn = (place: Position, message: string): void => warnAt(place, context, message);
  checkNetworks(project, {
    isRefused,
    at,
    problem: (code, place, message) => context.problems.add(code, place, message),
    warn,
  });
  const byPath = {
    isRefused,
    problem: (code: ProblemCode, path: string, message: string) =>
      context.problems.add(code, at(path), `${path}: ${message}`),
    warn: (path: string, message: string) => warn(at(path), `${path}: ${message}`),
  };
  checkPods(project, byPath);
  checkFolders(project, byPath);
  checkVolumePolicies(withDeclaredVolumes(project), byPath);
  checkCycles(project, context);
  if (!context.toDeploy) return;
  const routePorts = checkRoutes(project, context.stack ?? '', {
    isRefused,
    at: (path, item) => (item && context.itemPlaces.get(item)) ?? at(path),
    problem: (code, place, message) => context.problems.add(code, place, message),
    warn,
  });
  checkForManagers(project, context.stack ?? '', routePorts, (code, path, message) =>
    context.problems.add(code, placeOf(project.source.places, path), `${path}${message}`),
  );
}

/** Helpers for validating one service. `path` is its YAML path, such as "services.web". */
interface Check {
  path: string;
  at: (...keys: string[]) => Position;
  /** Returns the source position of a list item. */
  itemAt: (item: object) => Position | undefined;
  problem: (code: ProblemCode, at: Position, message: string) => void;
  /** Also true for an invalid definition, because its problem has been reported already. */
  isDefined: (section: 'volumes' | 'secrets' | 'configs', key: string) => boolean;
}

/** Returns the source position of a YAML path or, if that is unknown, of its closest parent. */
function placeOf(places: ReadonlyMap<string, Position>, path: string): Position {
  for (let inner = path; inner !== ''; inner = inner.slice(0, Math.max(inner.lastIndexOf('.'), 0))) {
    const place = places.get(inner);
    if (place) return place;
  }
  return { file: '', line: 1, column: 1 };
}

const domain = String.raw`(?:[a-zA-Z0-9][a-zA-Z0-9.-]*|\[[0-9a-fA-F:]+\])(?::\d+)?`;
const component = String.raw`[a-z0-9]+(?:(?:\.|__?|-+)[a-z0-9]+)*`;
const digest = String.raw`[a-zA-Z][a-zA-Z0-9.+_-]*:[0-9a-fA-F]{32,}`;
/** Matches an image reference, as distribution/reference parses it. */
const reference = new RegExp(`^(?:${domain}/)?${component}(?:/${component})*(?::\\w[\\w.-]{0,127})?(?:@${digest})?$`);

function checkImage(
  { services }: Project,
  { image, build }: ServiceConfig,
  { path, at, problem }: Check,
  { toDeploy, toBuild }: CheckContext,
): void {
  if (image === undefined && build !== undefined) {
    const instead = 'use "swarm stack deploy --build", or write "image: NAME"';
    if (toDeploy && !toBuild) problem('MISSING', at('build'), `${path}: its image must be built: ${instead}`);
  } else if (image === undefined) {
    // An override file may have misspelled the name of the service that it should change.
    const others = Object.keys(services).filter((other) => services[other]?.image ?? services[other]?.build);
    const meant = suggestion(path.slice('services.'.length), others);
    problem('MISSING', at(), `${path}: "image" must be given${meant}`);
  } else if (!reference.test(image)) {
    const lower = image.replace(/^(?:.*\/)?[^:@]*/, (name) => name.toLowerCase());
    const expected = reference.test(lower) ? `write "${lower}", in lower case` : 'expected NAME[:TAG][@DIGEST]';
    problem('VALUE', at('image'), `${path}.image: "${image}" is not an image: ${expected}`);
  }
}

function checkMode({ deploy = {}, scale }: ServiceConfig, { path, at, problem }: Check): void {
  const { mode = 'replicated', replicas } = deploy;
  const counted = mode === 'replicated' || mode === 'replicated-job';
  if (!counted && replicas !== undefined) {
    problem('VALUE', at('deploy', 'replicas'), `${path}.deploy.replicas: only a replicated service has replicas`);
  }
  if (!counted && scale !== undefined) {
    problem('VALUE', at('scale'), `${path}.scale: only a replicated service has replicas`);
  }
  if (deploy['x-autoscale'] && (replicas ?? scale) !== undefined) {
    const where = replicas === undefined ? at('scale') : at('deploy', 'replicas');
    problem('VALUE', where, `${path}: leave out the number of replicas, since "x-autoscale" chooses it`);
  }
  if (scale !== undefined && replicas !== undefined && scale !== replicas) {
    problem('VALUE', at('scale'), `${path}.scale: ${scale} contradicts deploy.replicas, which is ${replicas}`);
  }
}

/** A limit may be set both by a key of the service and under `deploy.resources`, but not to different values. */
function checkResources(service: ServiceConfig, { path, at, problem }: Check): void {
  const { limits = {}, reservations = {} } = service.deploy?.resources ?? {};
  const cpus = (text?: string): number | undefined => (text === undefined ? undefined : parseCpus(text));
  const pairs = [
    ['cpus', cpus(service.cpus), 'limits.cpus', cpus(limits.cpus)],
    ['mem_limit', service.mem_limit, 'limits.memory', limits.memory],
    ['pids_limit', service.pids_limit, 'limits.pids', limits.pids],
    ['mem_reservation', service.mem_reservation, 'reservations.memory', reservations.memory],
  ] as const;
  for (const [key, value, other, otherValue] of pairs) {
    if (value === undefined || otherValue === undefined || value === otherValue) continue;
    problem('VALUE', at(key), `${path}.${key} contradicts deploy.resources.${other}`);
  }
  const { memswap_limit: memoryAndSwap, mem_limit: memory = limits.memory } = service;
  if (!memoryAndSwap || memoryAndSwap < 0) return;
  const wrong = `${path}.memswap_limit: it limits the memory and the swap together: `;
  if (!memory) problem('VALUE', at('memswap_limit'), `${wrong}limit the memory too, with "mem_limit"`);
  else if (memoryAndSwap < memory) {
    problem('VALUE', at('memswap_limit'), `${wrong}it must be at least the memory limit`);
  }
}

function checkMounts(project: Project, service: ServiceConfig, { path, at, itemAt, problem, isDefined }: Check): void {
  const targets = new Set<string>();
  const once = (target: string, place: Position, key: string): void => {
    const clean = cleanTarget(target);
    if (targets.has(clean)) problem('VALUE', place, `${path}.${key}: two mounts have the target "${target}"`);
    targets.add(clean);
  };
  for (const mount of service.volumes ?? []) {
    const { type, source, target = '' } = mount;
    const place = itemAt(mount) ?? at('volumes');
    once(target, place, 'volumes');
    if (type !== 'volume' || source === undefined || isDefined('volumes', source)) continue;
    const remedy = source.includes('/')
      ? `: to mean a folder, write "./${source}"`
      : defineIt(project, 'volumes', source);
    problem('REFERENCE', place, `${path}.volumes: undefined volume "${source}"${remedy}`);
  }
  for (const spec of service.tmpfs ?? []) {
    const parsed = parseTmpfs(spec);
    if (!('error' in parsed)) once(parsed.target, at('tmpfs'), 'tmpfs');
  }
}

/** Checks that the secrets and configs that a service mounts are defined, and have distinct targets. */
function checkGrants(project: Project, service: ServiceConfig, { path, at, itemAt, problem, isDefined }: Check): void {
  const targets = new Set<string>();
  const check = (kind: 'secret' | 'config', grants: readonly GrantConfig[]): void => {
    for (const grant of grants) {
      const place = itemAt(grant) ?? at(`${kind}s`);
      const { source = '' } = grant;
      if (!isDefined(`${kind}s`, source)) {
        const remedy = defineIt(project, `${kind}s`, source);
        problem('REFERENCE', place, `${path}.${kind}s: undefined ${kind} "${source}"${remedy}`);
      }
      const target = mountPoint(kind, grant);
      if (targets.has(target)) problem('VALUE', place, `${path}.${kind}s: two files have the target "${target}"`);
      targets.add(target);
    }
  };
  check('secret', service.secrets ?? []);
  check('config', service.configs ?? []);
}

function checkDependencies(project: Project, service: ServiceConfig, { path, at, problem }: Check): void {
  for (const [name, { required }] of Object.entries(service.depends_on ?? {})) {
    if (Object.hasOwn(project.services, name) || ownerOfJob(project.services, name) || !required) continue;
    const others = Object.keys(project.services).filter((other) => `services.${other}` !== path);
    const meant = suggestion(name, others);
    const why = project.source.places.has(`services.${name}`)
      ? 'its profiles are not active: name one with --profile, or write "required: false"'
      : `there is no such service${meant || ': remove it here, or add the file that defines it with -c'}`;
    problem('REFERENCE', at('depends_on', name), `${path}.depends_on: "${name}" cannot be waited for: ${why}`);
  }
}

function checkPreDeploy({ services, source }: Project, key: string, { at, problem }: Check): void {
  const { 'x-pre-deploy': command, deploy } = services[key] ?? {};
  if (!command) return;
  const refuse = (why: string): void =>
    problem('VALUE', at('x-pre-deploy'), `${ownKeyPath(source.places, key, 'x-pre-deploy')}: ${why}`);
  const job = preDeployName(key);
  if (Object.hasOwn(services, job)) refuse(`its job is named "${job}", like another service: rename that one`);
  if (deploy?.['x-auto-update']) refuse('"x-auto-update" would start new images without it: remove one of the two');
}

/** Refuses circular dependencies, because such services would wait for each other for ever. */
function checkCycles({ services, source }: Project, { problems }: ReadContext): void {
  const ended = new Set<string>();
  for (const start of Object.keys(services)) {
    // The depth-first search is iterative, because a long chain would exhaust the call stack.
    const chain = [{ name: start, others: dependenciesOf(services, start) }];
    const onChain = new Set([start]);
    for (let last = chain.at(-1); last && !ended.has(last.name); last = chain.at(-1)) {
      const next = last.others.pop();
      if (next === undefined) {
        ended.add(last.name);
        onChain.delete(last.name);
        chain.pop();
      } else if (onChain.has(next)) {
        const names = chain.map(({ name }) => name);
        const round = [...names.slice(names.indexOf(next)), next].join(' > ');
        const at = placeOf(source.places, `services.${next}.depends_on`);
        const remedy = 'remove one of them from "depends_on"';
        return problems.add(
          'CYCLE',
          at,
          `services.${next}.depends_on: services wait for each other: ${round}: ${remedy}`,
        );
      } else if (!ended.has(next)) {
        chain.push({ name: next, others: dependenciesOf(services, next) });
        onChain.add(next);
      }
    }
  }
}

/**
 * A dependency on the job of `x-pre-deploy` counts as a dependency on the job's service, since both wait for the same
 * services.
 */
function dependenciesOf(services: Project['services'], name: string): string[] {
  const { depends_on = {} } = services[name] ?? {};
  return Object.keys(depends_on)
    .filter((other) => ownerOfJob(services, other) !== name)
    .map((other) => ownerOfJob(services, other) ?? other)
    .filter((other) => Object.hasOwn(services, other))
    .reverse();
}
