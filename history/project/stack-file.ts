/** Renders a project as a stack file, and says what else it needs on the hosts. */
import { posix } from 'node:path';
import {
  BACKUP_TARGET,
  CODE_FOLDER,
  HOST_ROOT,
  MOVING_IMAGE,
  PROJECT_ROOT,
  SHARED_ROOT,
  withVersion,
  type Backend,
  type Images,
} from '../backend.js';
import type { Site } from '../history.js';
import { hasOnlyCopy, listStorage, POSTGRES_TARGET, STORE_MEMBERS } from './project.js';
import type { Project, Service, Storage } from './project.js';

export const [MAIN_STACK, SECOND_STACK] = ['shop', 'staging'];
/** Each parent of data folders has a symbolic link with this name, which leads to "data". */
export const LINK = 'current';

export const STACK_FILE = 'compose.yaml';
/** The variable that `swarm stack env` stores. The sites get it under the same name. */
export const VARIABLE = 'GREETING';

export const SECRET = 'site_key';
/** The least that `x-on-loss` allows. */
const RESTORE_AFTER = '3m';
const APP_PORT = 8080;
const APP_CHECK = `wget -qO /dev/null http://127.0.0.1:${APP_PORT}/health`;
const SITE_KEYS = ['notes', 'blog', 'board', 'pages'];
const LOG_FOLDER = '/var/log/app';
/** No run meets a backup with this schedule. */
const LEAP_DAY = '0 3 29 2 *';

const getSchedule = ({ freezes }: Project): string => (freezes === 'every minute' ? '* * * * *' : LEAP_DAY);

export interface RenderOptions extends Pick<Backend, 'images' | 'hasNfs' | 'hasSubpaths'> {
  readonly stack: string;
  /** Folders are named through their symbolic link. */
  readonly usesLinks?: boolean;
}

const getPort = (stack: string, key: string): number => (stack === MAIN_STACK ? 8000 : 8100) + SITE_KEYS.indexOf(key);

export function listSites({ services }: Project, stack: string): Site[] {
  return services.flatMap(({ id: key, site }) => {
    const name = `${key}.${stack}.test`;
    return site
      ? { name, stack, key, address: site === 'port' ? { port: getPort(stack, key) } : { hostname: name } }
      : [];
  });
}

/** Returns the folder that must exist before a deploy, and whether every host has it. */
export function findFolder({ type, name }: Storage): { root: string; path: string; isEverywhere: boolean } | undefined {
  const roots: Partial<Record<Storage['type'], string>> = {
    'existing project folder': PROJECT_ROOT,
    'host folder': HOST_ROOT,
    'bind volume': HOST_ROOT,
    'shared folder': SHARED_ROOT,
    'nfs volume': SHARED_ROOT,
  };
  const root = roots[type];
  return root === undefined ? undefined : { root, path: `${root}/data/${name}`, isEverywhere: root === HOST_ROOT };
}

/** Returns the names by which commands know the local volumes of a service. */
export function listVolumeNames(service: Service, stack: string): string[] {
  const { program, replicas } = service;
  return listStorage(service).flatMap(({ type, name }) => {
    if (type === 'fixed volume') return `fixed_${name}`;
    if (type !== 'volume') return [];
    if (program !== 'store' || replicas === 1) return `${stack}_${name}`;
    return Array.from({ length: replicas }, (_, index) => `${stack}_${name}-${index + 1}`);
  });
}

const DUMP_COMMANDS = {
  dump: ['pg_dump', '--username', 'postgres', '--format', 'custom', 'postgres'],
  load: 'pg_restore -U postgres --dbname template1 --create --clean --if-exists --exit-on-error',
  ready: 'pg_isready --host 127.0.0.1',
};

/** Uploaded files never change, so only they may be read while the app runs. */
function renderBackup(owner: Service, storage: Storage, project: Project): object {
  const [to, schedule] = [BACKUP_TARGET, getSchedule(project)];
  if (owner.hasStandby) return { to, method: 'postgres', schedule: LEAP_DAY };
  if (owner.hasDumps) return { to, method: 'dump', schedule, service: owner.name, ...DUMP_COMMANDS };
  if (storage !== owner.storage && owner.uploads?.isNested === false) return { to, method: 'live', schedule };
  return { to, method: project.freezes ? 'freeze' : 'stop', schedule };
}

function renderLossPolicy(owner: Service, { restoresOnLoss }: Project): string | object | undefined {
  if (owner.program === 'redis') return 'empty';
  if (!restoresOnLoss || !hasOnlyCopy(owner)) return undefined;
  return { action: 'restore', after: RESTORE_AFTER, max_age: restoresOnLoss.maxAge };
}

/** Returns the source of its mounts, and its entry in `volumes` if it has one. */
function renderStorage(
  owner: Service,
  storage: Storage,
  project: Project,
  options: RenderOptions,
): { source: string; volume?: object } {
  const { type, name, key } = storage;
  const parent = options.usesLinks ? LINK : 'data';
  const path = `${findFolder(storage)?.root ?? ''}/${parent}/${name}`;
  const bind = { source: key, volume: { driver_opts: { type: 'none', o: 'bind', device: path } } };
  const local = {
    ...(project.backup === 'volumes' && { 'x-backup': renderBackup(owner, storage, project) }),
    ...(owner.hasStandby && { 'x-standby': true }),
    'x-on-loss': renderLossPolicy(owner, project),
    'x-shared': owner.isShared,
  };
  switch (type) {
    case 'volume': {
      const bySlot = owner.program === 'store' && owner.replicas > 1;
      return { source: name, volume: { ...local, ...(bySlot && { name: `${options.stack}_${name}-{{.Task.Slot}}` }) } };
    }
    case 'fixed volume':
      return { source: name, volume: { ...local, name: `fixed_${name}` } };
    case 'anonymous volume':
      return { source: '' };
    case 'project folder':
      return { source: `./data/${name}` };
    case 'existing project folder':
      return { source: `./${parent}/${name}` };
    case 'host folder':
    case 'shared folder':
      return { source: path };
    case 'bind volume':
      return bind;
    case 'nfs volume': {
      const driver_opts = { type: 'nfs', o: 'addr=192.0.2.200,nfsvers=4', device: `:/data/${name}` };
      return options.hasNfs ? { source: key, volume: { driver_opts } } : bind;
    }
    case 'tmpfs volume':
      return { source: name, volume: { driver_opts: { type: 'tmpfs', device: 'tmpfs' } } };
  }
}

export function getImage(service: Service, images: Images): string {
  const { program, hasCustomImage, savesAtStop, version, updatesItself } = service;
  if (updatesItself) return MOVING_IMAGE;
  if (service.stateless?.hasImageVolumes) return withVersion(images.site, version ?? 1);
  if (version !== undefined) return withVersion(images.app, version);
  if (savesAtStop) return images.memoryStore;
  if (program === 'postgres' || program === 'dumper') return hasCustomImage ? images.customPostgres : images.postgres;
  return program === 'worker' || program === 'job' ? images.app : images[program];
}

const renderFirstStart = ({ failsOnce }: Service) => failsOnce && { EXITS_AFTER_CONVERSION: '1' };

/** Returns the variables of the image that the registry has for a service that updates itself. */
export const renderImageVariables = (service: Service): Record<string, string> => ({
  VERSION: String(service.version ?? 1),
  ...(service.defect && service.isDefectInImage && { DEFECT: service.defect }),
  ...renderFirstStart(service),
});

/** An engine without subpaths mounts the whole volume, and the program gets the path of the folder in it. */
const getDataPath = ({ target = '', subpath = '', dataFolder = '' }: Service, { hasSubpaths }: RenderOptions): string =>
  posix.join(target, hasSubpaths ? '' : subpath, dataFolder);

const getUploadPath = (service: Service, options: RenderOptions): string =>
  service.uploads?.isNested === false ? '/uploads' : posix.join(getDataPath(service, options), 'uploads');

const listScratchFiles = ({ hasImageVolumes }: NonNullable<Service['stateless']>): string[] => [
  '/tmp/sess_1',
  `${LOG_FOLDER}/access.log`,
  ...(hasImageVolumes ? [`${CODE_FOLDER}/cache/page.html`] : []),
];

function renderEnvironment(
  service: Service,
  needed: readonly Service[],
  options: RenderOptions,
): Record<string, string | number | undefined> {
  const { id, name, program, release, site, neededBy, defect, startDelay, savesAtStop } = service;
  const dataPath = getDataPath(service, options);
  const common = { RELEASE: release, SITE: site && id, NEEDED_BY: neededBy };
  if (program === 'postgres')
    return {
      ...common,
      POSTGRES_PASSWORD: 'secret',
      PGDATA: dataPath === POSTGRES_TARGET ? undefined : dataPath,
      POSTGRES_HOST: service.hasClientVariables ? name : undefined,
    };
  const members = needed
    .filter((each) => each.program === 'store')
    .flatMap((each) =>
      each.quorum ? each.name : Array.from({ length: STORE_MEMBERS }, (_, index) => `${index + 1}.tasks.${each.name}`),
    );
  return {
    ...common,
    DEFECT: service.isDefectInImage ? undefined : defect,
    ...(!service.updatesItself && renderFirstStart(service)),
    START_DELAY_MS: startDelay || undefined,
    DATA_DIR: id === 'notes' || program === 'store' ? dataPath : undefined,
    UPLOAD_DIR: id === 'notes' && !savesAtStop ? getUploadPath(service, options) : undefined,
    SAVES_AT_STOP: savesAtStop ? 1 : undefined,
    COMPACTS_LOG: service.compactsLog ? 1 : undefined,
    SCRATCH_FILES: service.stateless && listScratchFiles(service.stateless).join(),
    DATA_BY_HOSTNAME: service.keepsDataUnderHostname ? 1 : undefined,
    DATABASE_HOST: needed.find((each) => each.program === 'postgres')?.name,
    API_HOST: needed.find((each) => each.program === 'app')?.name,
    STORE_HOSTS: members.join() || undefined,
  };
}

const getPeerName = ({ name, meetsBy }: Service): string => (meetsBy === 'hostname' ? `member-${name}` : name);

function renderPeers(service: Service, { services }: Project): string | undefined {
  const peers = services.filter((each) => each !== service && each.meetsBy && each.quorum === service.quorum);
  return peers.map(getPeerName).join() || undefined;
}

function renderCheck({ check, program }: Service): object {
  const command = program === 'postgres' ? 'pg_isready --host 127.0.0.1' : APP_CHECK;
  if (check === 'x-ready') return { 'x-ready': { command, interval: '2s' } };
  return check === 'none' ? {} : { healthcheck: { test: command, interval: '2s', start_period: '60s' } };
}

function renderExposure({ id, site }: Service, stack: string): object {
  if (site === 'port') return { ports: [`${getPort(stack, id)}:${APP_PORT}`] };
  const hold = site === 'route without hold' ? ',hold=false' : '';
  return site ? { 'x-route': `${id}.${stack}.test:${APP_PORT},tls=none${hold}` } : {};
}

/** A set is partial unless the file says what becomes of a written folder outside the project. */
function renderFolderBackups(service: Service, { services }: Project, options: RenderOptions): object {
  const { storage, target } = services.find(({ id }) => id === service.sharesWith) ?? service;
  const listTargets = (root: string): (string | undefined)[] | undefined => {
    const isBelow = (each: Storage | undefined): boolean => each !== undefined && findFolder(each)?.root === root;
    const targets = [
      ...(isBelow(storage) ? [target] : []),
      ...(isBelow(service.uploads?.storage) ? [getUploadPath(service, options)] : []),
    ];
    return targets.length > 0 ? targets : undefined;
  };
  return { 'x-backup-include': listTargets(HOST_ROOT), 'x-backup-exclude': listTargets(SHARED_ROOT) };
}

const COMMANDS: Partial<Record<Service['program'], object>> = {
  worker: { command: ['app', 'worker'] },
  job: { command: ['app', 'job'], 'x-schedule': '* * * * *' },
  dumper: { command: ['sleep', '1000000'], init: true },
};

const READ_ONLY_REDIS = { command: ['redis-server', '--appendonly', 'no', '--save', ''] };

function renderStackFile(project: Project, options: RenderOptions): string {
  const volumes: Record<string, object> = {};
  const hasSecret = project.secretVersion !== undefined;
  const declareStorage = (owner: Service, storage: Storage): string => {
    const { source, volume } = renderStorage(owner, storage, project, options);
    if (volume) volumes[source] = volume;
    return source;
  };
  const renderMounts = (service: Service): (string | object)[] => {
    if (service.stateless?.hasLogVolume) {
      volumes['logs'] = {};
      return [`logs:${LOG_FOLDER}`];
    }
    const owner = project.services.find(({ id }) => id === service.sharesWith) ?? service;
    if (!owner.storage) return [];
    const [{ target, subpath }, { uploads, isReadOnly, hasStaticVolume }] = [owner, service];
    const source = declareStorage(owner, owner.storage);
    if (hasStaticVolume) volumes['static'] = { name: `${options.stack}_static-${service.release}` };
    return [
      subpath !== undefined && options.hasSubpaths
        ? { type: 'volume', source, target, read_only: isReadOnly, volume: { subpath } }
        : `${source && `${source}:`}${target}${isReadOnly ? ':ro' : ''}`,
      ...(uploads ? [`${declareStorage(service, uploads.storage)}:${getUploadPath(service, options)}`] : []),
      ...(hasStaticVolume ? ['static:/app/public'] : []),
    ];
  };
  const renderService = (service: Service): object => {
    const { id, program, replicas, update, quorum, sharesWith, site } = service;
    const needed = project.services.filter(({ neededBy }) => neededBy === id);
    const host = (project.services.find((each) => each.id === sharesWith) ?? service).host;
    const placement = {
      ...(host !== undefined && { constraints: [`node.hostname==${host}`] }),
      ...(program === 'store' && !quorum && { max_replicas_per_node: 1 }),
    };
    const conditions = needed.map(({ name, check }) => {
      return [name, { condition: check === 'none' ? 'service_started' : 'service_healthy' }] as const;
    });
    return {
      image: getImage(service, options.images),
      ...(program === 'redis' && service.isReadOnly ? READ_ONLY_REDIS : COMMANDS[program]),
      hostname: service.meetsBy === 'hostname' ? getPeerName(service) : undefined,
      environment: {
        ...renderEnvironment(service, needed, options),
        PEER_HOSTS: renderPeers(service, project),
        ...(site && hasSecret && { KEY_FILE: `/run/secrets/${SECRET}` }),
        ...(site && project.hasVariable && { [VARIABLE]: `\${${VARIABLE}:-none}` }),
      },
      ...(site && hasSecret && { secrets: [SECRET] }),
      volumes: renderMounts(service),
      ...(needed.length > 0 && { depends_on: Object.fromEntries(conditions) }),
      ...renderCheck(service),
      ...renderExposure(service, options.stack),
      ...renderFolderBackups(service, project, options),
      'x-quorum': quorum,
      'x-auto-update': service.updatesItself ? '* * * * *' : undefined,
      deploy: {
        ...(program === 'job' && { mode: 'replicated-job', restart_policy: { max_attempts: 3 } }),
        replicas,
        placement,
        update_config: update && Object.keys(update).length > 0 ? update : undefined,
      },
    };
  };
  const services = Object.fromEntries(project.services.map((service) => [service.name, renderService(service)]));
  const method = project.freezes && 'freeze';
  const backup =
    project.backup === 'stack'
      ? { to: BACKUP_TARGET, method, schedule: getSchedule(project) }
      : project.backup === 'off'
        ? false
        : undefined;
  const secrets = hasSecret ? { [SECRET]: { file: `./${SECRET}` } } : undefined;
  return JSON.stringify({ 'x-backup': backup, services, volumes, secrets }, undefined, 2);
}

/** Returns the files that a deploy reads, by their names. */
export const renderFiles = (project: Project, options: RenderOptions): Record<string, string> => ({
  [STACK_FILE]: renderStackFile(project, options),
  ...(project.secretVersion !== undefined && { [SECRET]: `key ${project.secretVersion}\n` }),
});
