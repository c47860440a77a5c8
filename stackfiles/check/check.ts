/**
 * Validates a Compose project (a stack's services, networks, volumes, secrets and configs) after its stack files are
 * merged. These checks cannot run earlier, because a later file may add what an earlier file leaves out.
 * `context.refused` has the YAML paths for which a problem has been reported already, so that none is reported twice.
 */
import { suggestWord } from '../../lib/suggestion.js';
import { prefixWarning, type Warning } from '../../model/warnings/warning.js';
import { checkForManagers } from './managers.js';
import { checkNetworks, suggestDefinition } from './networks.js';
import { checkPods } from './pods.js';
import { checkRoutes } from './routes.js';
import { withDeclaredVolumes } from '../project-files/rewrite.js';
import { listFileModeWarnings } from './file-modes.js';
import { checkFolders } from './folders.js';
import { checkVolumePolicies } from './volume-policies.js';
import { findPreDeployOwner, getPreDeployJobName } from '../convert/pre-deploy.js';
import { getMountPoint, type GrantConfig } from '../schema/objects.js';
import type { SourcePosition, ProblemCode } from '../problems.js';
import type { Project } from '../project.js';
import { getExtensionKeyPath } from '../schema/extension-keys.js';
import { warnAt, type ReadContext } from '../schema/read.js';
import type { ServiceConfig } from '../schema/service.js';
import { normalizeTarget, parseTmpfs } from '../schema/short-forms.js';
import { parseCpus } from '../../lib/units.js';

interface CheckContext extends ReadContext {
  /**
   * The project is about to be deployed. So services need images that nodes can pull, and no settings that managers
   * would refuse.
   */
  toDeploy: boolean;
  /** The images of services with `build` are going to be built. */
  toBuild: boolean;
  /** The name of the stack, if it has one. */
  stack: string | undefined;
}

/**
 * Adds all problems to `context.problems`. Among the checks in other files, `checkPods` is for services that share a
 * network namespace, `checkRoutes` for HTTP routes, and `checkForManagers` for settings that the managers would refuse.
 */
export function checkProject(project: Project, context: CheckContext): void {
  for (const [name, service] of Object.entries(project.services)) {
    const path = `services.${name}`;
    const checker: ServiceChecker = {
      path,
      locate: (...keys) => findPosition(project.source.positions, [path, ...keys].join('.')),
      locateItem: (item) => context.itemPositions.get(item),
      addProblem: (code, position, message) => context.problems.add(code, position, message),
      isDefined: (section, key) =>
        Object.hasOwn(project[section], key) ||
        [section, `${section}.${key}`].some((refusedPath) => context.refused.has(refusedPath)),
    };
    const hasReportedProblem = ['image', 'build'].some((key) => context.refused.has(`${path}.${key}`));
    if (service.image !== undefined || !hasReportedProblem) checkImage(project, service, checker, context);
    checkMode(service, checker);
    checkResources(service, checker);
    checkMounts(project, service, checker);
    checkSecretAndConfigMounts(project, service, checker);
    checkDependencies(project, service, checker);
    checkPreDeploy(project, name, checker);
    if (service.healthcheck?.disable && service.healthcheck.test?.length) {
      const message = `${path}.healthcheck: "test" and "disable: true" exclude each other`;
      checker.addProblem('VALUE', checker.locate('healthcheck', 'disable'), message);
    }
  }
  const isRefused = (path: string): boolean => context.refused.has(path);
  const locate = (path: string): SourcePosition => findPosition(project.source.positions, path);
  const warn = (position: SourcePosition, message: Warning): void => warnAt(position, context, message);
  checkNetworks(project, {
    isRefused,
    locate,
    addProblem: (code, position, message) => context.problems.add(code, position, message),
    warn,
  });
  const reporter = {
    isRefused,
    addProblem: (code: ProblemCode, path: string, message: string) =>
      context.problems.add(code, locate(path), `${path}: ${message}`),
    warn: (path: string, message: Warning) => warn(locate(path), prefixWarning(path, message)),
  };
  checkPods(project, reporter);
  checkFolders(project, reporter);
  checkVolumePolicies(withDeclaredVolumes(project), reporter);
  checkCycles(project, context);
  if (!context.toDeploy) return;
  for (const warning of listFileModeWarnings(project)) context.warnings.add(warning);
  const routePorts = checkRoutes(project, context.stack ?? '', {
    isRefused,
    locate: (path, item) => (item && context.itemPositions.get(item)) ?? locate(path),
    addProblem: (code, position, message) => context.problems.add(code, position, message),
    warn,
  });
  checkForManagers(project, context.stack ?? '', routePorts, (code, path, message) =>
    context.problems.add(code, findPosition(project.source.positions, path), `${path}${message}`),
  );
}

/** Helpers for validating one service. `path` is its YAML path, such as "services.web". */
interface ServiceChecker {
  path: string;
  locate: (...keys: string[]) => SourcePosition;
  /** Returns the source position of a list item. */
  locateItem: (item: object) => SourcePosition | undefined;
  addProblem: (code: ProblemCode, position: SourcePosition, message: string) => void;
  /** Also true for an invalid definition, because its problem has been reported already. */
  isDefined: (section: 'volumes' | 'secrets' | 'configs', key: string) => boolean;
}

/** Returns the source position of a YAML path or, if that is unknown, of its closest parent. */
function findPosition(positions: ReadonlyMap<string, SourcePosition>, path: string): SourcePosition {
  for (let current = path; current !== ''; current = current.slice(0, Math.max(current.lastIndexOf('.'), 0))) {
    const position = positions.get(current);
    if (position) return position;
  }
  return { file: '', line: 1, column: 1 };
}

const DOMAIN = String.raw`(?:[a-zA-Z0-9][a-zA-Z0-9.-]*|\[[0-9a-fA-F:]+\])(?::\d+)?`;
const PATH_COMPONENT = String.raw`[a-z0-9]+(?:(?:\.|__?|-+)[a-z0-9]+)*`;
const DIGEST = String.raw`[a-zA-Z][a-zA-Z0-9.+_-]*:[0-9a-fA-F]{32,}`;
/** Matches an image reference, as distribution/reference parses it. */
const IMAGE_REFERENCE = new RegExp(
  `^(?:${DOMAIN}/)?${PATH_COMPONENT}(?:/${PATH_COMPONENT})*(?::\\w[\\w.-]{0,127})?(?:@${DIGEST})?$`,
);

function checkImage(
  { services }: Project,
  { image, build }: ServiceConfig,
  { path, locate, addProblem }: ServiceChecker,
  { toDeploy, toBuild }: CheckContext,
): void {
  if (image === undefined && build !== undefined) {
    const remedy = 'use "swarm stack deploy --build", or write "image: NAME"';
    if (toDeploy && !toBuild) addProblem('MISSING', locate('build'), `${path}: its image must be built: ${remedy}`);
  } else if (image === undefined) {
    // An override file may have misspelled the name of the service that it should change.
    const others = Object.keys(services).filter((other) => services[other]?.image ?? services[other]?.build);
    const hint = suggestWord(path.slice('services.'.length), others);
    addProblem('MISSING', locate(), `${path}: "image" must be given${hint}`);
  } else if (!IMAGE_REFERENCE.test(image)) {
    const lower = image.replace(/^(?:.*\/)?[^:@]*/, (name) => name.toLowerCase());
    const expected = IMAGE_REFERENCE.test(lower) ? `write "${lower}", in lower case` : 'expected NAME[:TAG][@DIGEST]';
    addProblem('VALUE', locate('image'), `${path}.image: "${image}" is not an image: ${expected}`);
  }
}

function checkMode({ deploy = {}, scale }: ServiceConfig, { path, locate, addProblem }: ServiceChecker): void {
  const { mode = 'replicated', replicas } = deploy;
  const isReplicated = mode === 'replicated' || mode === 'replicated-job';
  if (!isReplicated && replicas !== undefined) {
    addProblem(
      'VALUE',
      locate('deploy', 'replicas'),
      `${path}.deploy.replicas: only a replicated service has replicas`,
    );
  }
  if (!isReplicated && scale !== undefined) {
    addProblem('VALUE', locate('scale'), `${path}.scale: only a replicated service has replicas`);
  }
  if (deploy['x-autoscale'] && (replicas ?? scale) !== undefined) {
    const position = replicas === undefined ? locate('scale') : locate('deploy', 'replicas');
    addProblem('VALUE', position, `${path}: leave out the number of replicas, since "x-autoscale" chooses it`);
  }
  if (scale !== undefined && replicas !== undefined && scale !== replicas) {
    addProblem('VALUE', locate('scale'), `${path}.scale: ${scale} contradicts deploy.replicas, which is ${replicas}`);
  }
}

/** A limit may be set both by a key of the service and under `deploy.resources`, but not to different values. */
function checkResources(service: ServiceConfig, { path, locate, addProblem }: ServiceChecker): void {
  const { limits = {}, reservations = {} } = service.deploy?.resources ?? {};
  const toNanoCpus = (text?: string): number | undefined => (text === undefined ? undefined : parseCpus(text));
  const pairs = [
    ['cpus', toNanoCpus(service.cpus), 'limits.cpus', toNanoCpus(limits.cpus)],
    ['mem_limit', service.mem_limit, 'limits.memory', limits.memory],
    ['pids_limit', service.pids_limit, 'limits.pids', limits.pids],
    ['mem_reservation', service.mem_reservation, 'reservations.memory', reservations.memory],
  ] as const;
  for (const [key, value, other, otherValue] of pairs) {
    if (value === undefined || otherValue === undefined || value === otherValue) continue;
    addProblem('VALUE', locate(key), `${path}.${key} contradicts deploy.resources.${other}`);
  }
  const { memswap_limit: memoryAndSwap, mem_limit: memory = limits.memory } = service;
  if (!memoryAndSwap || memoryAndSwap < 0) return;
  const prefix = `${path}.memswap_limit: it limits the memory and the swap together: `;
  if (!memory) addProblem('VALUE', locate('memswap_limit'), `${prefix}limit the memory too, with "mem_limit"`);
  else if (memoryAndSwap < memory) {
    addProblem('VALUE', locate('memswap_limit'), `${prefix}it must be at least the memory limit`);
  }
}

function checkMounts(
  project: Project,
  service: ServiceConfig,
  { path, locate, locateItem, addProblem, isDefined }: ServiceChecker,
): void {
  const targets = new Set<string>();
  const addMountTarget = (target: string, position: SourcePosition, key: string): void => {
    const normalized = normalizeTarget(target);
    if (targets.has(normalized))
      addProblem('VALUE', position, `${path}.${key}: two mounts have the target "${target}"`);
    targets.add(normalized);
  };
  for (const mount of service.volumes ?? []) {
    const { type, source, target = '' } = mount;
    const position = locateItem(mount) ?? locate('volumes');
    addMountTarget(target, position, 'volumes');
    if (type !== 'volume' || source === undefined || isDefined('volumes', source)) continue;
    const remedy = source.includes('/')
      ? `: to mean a folder, write "./${source}"`
      : suggestDefinition(project, 'volumes', source);
    addProblem('REFERENCE', position, `${path}.volumes: undefined volume "${source}"${remedy}`);
  }
  for (const spec of service.tmpfs ?? []) {
    const parsed = parseTmpfs(spec);
    if (!('error' in parsed)) addMountTarget(parsed.target, locate('tmpfs'), 'tmpfs');
  }
}

/** Checks that the secrets and configs that a service mounts are defined, and have distinct targets. */
function checkSecretAndConfigMounts(
  project: Project,
  service: ServiceConfig,
  { path, locate, locateItem, addProblem, isDefined }: ServiceChecker,
): void {
  const targets = new Set<string>();
  const checkKind = (kind: 'secret' | 'config', fileMounts: readonly GrantConfig[]): void => {
    for (const fileMount of fileMounts) {
      const position = locateItem(fileMount) ?? locate(`${kind}s`);
      const { source = '' } = fileMount;
      if (!isDefined(`${kind}s`, source)) {
        const remedy = suggestDefinition(project, `${kind}s`, source);
        addProblem('REFERENCE', position, `${path}.${kind}s: undefined ${kind} "${source}"${remedy}`);
      }
      const target = getMountPoint(kind, fileMount);
      if (targets.has(target)) addProblem('VALUE', position, `${path}.${kind}s: two files have the target "${target}"`);
      targets.add(target);
    }
  };
  checkKind('secret', service.secrets ?? []);
  checkKind('config', service.configs ?? []);
}

function checkDependencies(
  project: Project,
  service: ServiceConfig,
  { path, locate, addProblem }: ServiceChecker,
): void {
  for (const [name, { required }] of Object.entries(service.depends_on ?? {})) {
    if (Object.hasOwn(project.services, name) || findPreDeployOwner(project.services, name) || !required) continue;
    const others = Object.keys(project.services).filter((other) => `services.${other}` !== path);
    const hint = suggestWord(name, others);
    const reason = project.source.positions.has(`services.${name}`)
      ? 'its profiles are not active: name one with --profile, or write "required: false"'
      : `there is no such service${hint || ': remove it here, or add the file that defines it with -c'}`;
    addProblem(
      'REFERENCE',
      locate('depends_on', name),
      `${path}.depends_on: "${name}" cannot be waited for: ${reason}`,
    );
  }
}

/** Validates `x-pre-deploy`: a command that runs as a job before its service is updated. */
function checkPreDeploy({ services, source }: Project, key: string, { locate, addProblem }: ServiceChecker): void {
  const { 'x-pre-deploy': command, deploy } = services[key] ?? {};
  if (!command) return;
  const reject = (reason: string): void =>
    addProblem(
      'VALUE',
      locate('x-pre-deploy'),
      `${getExtensionKeyPath(source.positions, key, 'x-pre-deploy')}: ${reason}`,
    );
  const job = getPreDeployJobName(key);
  if (Object.hasOwn(services, job)) reject(`its job is named "${job}", like another service: rename that one`);
  if (deploy?.['x-auto-update']) reject('"x-auto-update" would start new images without it: remove one of the two');
}

/** Refuses circular dependencies, because such services would wait for each other for ever. */
function checkCycles({ services, source }: Project, { problems }: ReadContext): void {
  const visited = new Set<string>();
  for (const start of Object.keys(services)) {
    // The depth-first search is iterative, because a long chain would exhaust the call stack.
    const chain = [{ name: start, others: listDependencies(services, start) }];
    const onChain = new Set([start]);
    for (let frame = chain.at(-1); frame && !visited.has(frame.name); frame = chain.at(-1)) {
      const next = frame.others.pop();
      if (next === undefined) {
        visited.add(frame.name);
        onChain.delete(frame.name);
        chain.pop();
      } else if (onChain.has(next)) {
        const names = chain.map(({ name }) => name);
        const cycle = [...names.slice(names.indexOf(next)), next].join(' > ');
        const position = findPosition(source.positions, `services.${next}.depends_on`);
        const remedy = 'remove one of them from "depends_on"';
        return problems.add(
          'CYCLE',
          position,
          `services.${next}.depends_on: services wait for each other: ${cycle}: ${remedy}`,
        );
      } else if (!visited.has(next)) {
        chain.push({ name: next, others: listDependencies(services, next) });
        onChain.add(next);
      }
    }
  }
}

/**
 * A dependency on the job of `x-pre-deploy` counts as a dependency on the job's service, since both wait for the same
 * services.
 */
function listDependencies(services: Project['services'], name: string): string[] {
  const { depends_on = {} } = services[name] ?? {};
  return Object.keys(depends_on)
    .filter((other) => findPreDeployOwner(services, other) !== name)
    .map((other) => findPreDeployOwner(services, other) ?? other)
    .filter((other) => Object.hasOwn(services, other))
    .reverse();
}
