/** A Compose project as data, and the generator that draws one. */
import type { Dice } from '../../sim/dice.js';
import type { Topology } from '../backend.js';

export type StorageType =
  | 'volume'
  /** Its `name` is the same in every stack. */
  | 'fixed volume'
  /** The file has only its target. */
  | 'anonymous volume'
  /** `./data/NAME`, which does not exist before the first deploy. */
  | 'project folder'
  /** `./data/NAME`, which exists on the host from which the operator deploys. */
  | 'existing project folder'
  | 'host folder'
  | 'shared folder'
  /** These three have `driver_opts`. */
  | 'bind volume'
  | 'nfs volume'
  | 'tmpfs volume';

export interface Storage {
  readonly type: StorageType;
  /** Of the volume, or of the folder if there is one. Other names mean other data. */
  readonly name: string;
  /** The key of a volume with `driver_opts`. Its data does not depend on that. */
  readonly key: string;
}

export type Program =
  /** The server of the app's image. */
  | 'app'
  | 'worker'
  /** It runs for a second in each minute. */
  | 'job'
  | 'store'
  | 'postgres'
  /** PostgreSQL's image with another command, as for dumps. */
  | 'dumper'
  | 'redis';

export interface Service {
  /** Identifies it across edits. It is not in the file. */
  readonly id: string;
  readonly name: string;
  readonly program: Program;
  readonly release: number;
  /** The tag of the app's image. Default: 1. */
  readonly version?: number;
  /** It has MOVING_IMAGE and `x-auto-update`. The registry then gets its versions. */
  readonly updatesItself?: boolean;
  /** The start that converts its data ends with an error, and the next one works. */
  readonly failsOnce?: boolean;
  readonly replicas: number;
  /** The operator tries to give it more replicas, although it has data. */
  readonly mayScale?: boolean;
  /** `x-shared` of its volumes. */
  readonly isShared?: boolean;
  readonly check: 'none' | 'healthcheck' | 'x-ready';
  /** How visitors reach it. */
  readonly site?: 'route' | 'route without hold' | 'port';
  /** The id of the site that fails without it. */
  readonly neededBy?: string;
  readonly storage?: Storage;
  /** The id of a service whose storage it mounts too. */
  readonly sharesWith?: string;
  readonly isReadOnly?: boolean;
  readonly target?: string;
  /** A folder below the target that has the data. */
  readonly dataFolder?: string;
  /** The folder of its volume that it mounts. */
  readonly subpath?: string;
  /** A second mount, which has the uploaded files. It is beside the target, or below it. */
  readonly uploads?: { readonly storage: Storage; readonly isNested: boolean };
  /** As Redis with its defaults, it keeps its data in memory, and writes it when it stops. */
  readonly savesAtStop?: boolean;
  /** Its data includes a log that it truncates now and then, so that a backup may be far smaller than the last. */
  readonly compactsLog?: boolean;
  /** Its own `x-backup` has the method `dump`. */
  readonly hasDumps?: boolean;
  /** It has a second volume, whose name changes with each release, and to which nothing writes. */
  readonly hasStaticVolume?: boolean;
  /** Set for a site that writes only sessions, a cache and logs. Its numbers are in the database that it calls, if any. */
  readonly stateless?: {
    /** It has `Images.site`, whose code and /tmp are anonymous volumes. */
    readonly hasImageVolumes: boolean;
    /** Its logs are in a named volume. It then has several replicas, since a single one waits for that volume. */
    readonly hasLogVolume: boolean;
  };
  readonly hasCustomImage?: boolean;
  /** It has the variables of its clients too, as from one env file for all services. */
  readonly hasClientVariables?: boolean;
  readonly hasStandby?: boolean;
  /** It is one of several services that form a clustered store. */
  readonly quorum?: string;
  /** As RabbitMQ does. */
  readonly keepsDataUnderHostname?: boolean;
  /** As with MinIO, its check passes only once it has reached another member of its quorum, by this name. */
  readonly meetsBy?: 'service name' | 'hostname';
  readonly startDelay?: number;
  readonly defect?: 'exit' | 'exit-later' | 'errors' | undefined;
  /** Otherwise the defect is a variable in the file. */
  readonly isDefectInImage?: boolean;
  readonly host?: string;
  readonly update?: Readonly<Record<string, string | number>>;
}

export interface Project {
  readonly services: readonly Service[];
  /** Where the file has `x-backup`. */
  /** The files of `none` and `default` are alike, but only with `default` does the operator rely on backups. */
  readonly backup: 'none' | 'default' | 'off' | 'stack' | 'volumes';
  /** If set, its backups have the method `freeze` in place of `stop`. */
  readonly freezes?: 'on request' | 'every minute';
  /** If set, the volumes of its sites have `x-on-loss: restore`, with this `max_age`. */
  readonly restoresOnLoss?: { readonly maxAge?: string };
  /** If set, its sites need a secret. The number changes with its content. */
  readonly secretVersion?: number;
  /** Its sites get a variable that `swarm stack env` may store. */
  readonly hasVariable?: boolean;
  /** Most changes of the file are pushed to a branch that the stack follows. */
  readonly followsBranch?: boolean;
}

export const POSTGRES_TARGET = '/var/lib/postgresql/data';
export const STORE_MEMBERS = 3;

const DATA_STORAGE: readonly StorageType[] = [
  ...(['volume', 'volume', 'volume', 'volume', 'volume', 'fixed volume', 'project folder'] as const),
  ...(['existing project folder', 'existing project folder', 'host folder', 'host folder'] as const),
  ...(['shared folder', 'bind volume', 'nfs volume'] as const),
];

export const createStorage = (type: StorageType, id: string): Storage => ({ type, name: `${id}1`, key: id });

function createService(id: string, program: Program, own: Partial<Service> = {}): Service {
  return { id, name: id, program, release: 1, replicas: 1, check: 'none', ...own };
}

/** The swarm cannot know when a program without a check serves, so each server of the app's image has one, or a route. */
function drawServer(dice: Dice, id: string, own: Partial<Service>): Service {
  const isRouted = own.site !== undefined && own.site !== 'port';
  const update = {
    ...(dice.chance(500) && { monitor: '4s' }),
    ...(dice.chance(250) && { failure_action: 'rollback' }),
    ...(dice.chance(250) && { parallelism: dice.pick([0, 2]) }),
    ...(!own.storage && dice.chance(250) && { order: dice.pick(['start-first', 'stop-first']) }),
  };
  const check = isRouted && dice.chance(500) ? 'none' : dice.pick(['healthcheck', 'x-ready'] as const);
  return createService(id, 'app', { check, update, startDelay: dice.pick([0, 0, 1_500]), ...own });
}

const drawExposure = (dice: Dice): NonNullable<Service['site']> =>
  dice.pick(['route', 'route', 'route', 'route', 'route without hold', 'port'] as const);

/** Returns a site that needs no other service. */
export const drawPages = (dice: Dice): Service => drawServer(dice, 'pages', { site: drawExposure(dice) });

/** Only the first host has the project's own folders. */
function drawPin(dice: Dice, { hosts }: Topology, { type }: Storage): Pick<Service, 'host'> {
  return dice.chance(150) ? { host: dice.pick(type === 'existing project folder' ? hosts.slice(0, 1) : hosts) } : {};
}

type DrawSite = (dice: Dice, topology: Topology) => Service[];

/** Returns where an app with SQLite and uploads keeps them. */
function drawNotesData(dice: Dice): Partial<Service> & { storage: Storage } {
  const storage = createStorage(dice.chance(250) ? 'volume' : dice.pick(DATA_STORAGE), 'notes');
  const type = dice.pick(['volume', 'host folder', 'host folder'] as const);
  return {
    storage,
    compactsLog: dice.chance(200),
    ...(dice.chance(500) && { uploads: { storage: createStorage(type, 'uploads'), isNested: dice.chance(300) } }),
    ...(storage.type === 'volume' && dice.chance(200) && { subpath: 'part1' }),
  };
}

/** An app that keeps its own data. */
const drawNotes: DrawSite = (dice, topology) => {
  const data = dice.chance(200)
    ? { storage: createStorage('volume', 'notes'), savesAtStop: true }
    : drawNotesData(dice);
  const own = { ...data, site: drawExposure(dice), target: '/data', hasStaticVolume: dice.chance(100) };
  return [drawServer(dice, 'notes', { ...own, ...drawPin(dice, topology, data.storage) })];
};

/** A site that needs PostgreSQL. Like WordPress, it may have a volume of its own. */
const drawBlog: DrawSite = (dice, topology) => {
  const hasStandby = topology.managers >= 3 && dice.chance(500);
  const hasCustomImage = !hasStandby && dice.chance(300);
  const files = dice.chance(400) && { storage: createStorage('volume', 'files'), target: '/var/www/html' };
  const own = files || { replicas: dice.pick([1, 2]) };
  const storage = createStorage(hasStandby ? 'volume' : dice.pick(DATA_STORAGE), 'db');
  const check = dice.chance(700) ? 'healthcheck' : 'none';
  const database = createService('db', 'postgres', {
    neededBy: 'blog',
    storage,
    target: POSTGRES_TARGET,
    check,
    hasStandby,
    hasCustomImage,
    hasClientVariables: dice.chance(300),
    ...(!hasStandby && drawPin(dice, topology, storage)),
    hasDumps: !hasStandby && dice.chance(600),
    ...(dice.chance(100) && { update: { order: 'start-first' } }),
  });
  return [drawServer(dice, 'blog', { site: drawExposure(dice), ...own }), database];
};

/** A site that needs the majority of a clustered store: one service with a volume for each slot, or a service each. */
const drawBoard: DrawSite = (dice, { hosts }) => {
  const [check, update] = ['x-ready' as const, dice.chance(400) ? { parallelism: dice.pick([0, 2]) } : {}];
  const common = { neededBy: 'board', target: '/data', check, update, startDelay: dice.pick([1_500, 5_000]) };
  const isPinned = dice.chance(500);
  const members = dice.chance(500)
    ? [createService('kv', 'store', { ...common, replicas: STORE_MEMBERS, storage: createStorage('volume', 'kv') })]
    : ['kva', 'kvb', 'kvc'].map((id, index) => {
        const pin = isPinned && { host: hosts[index] ?? '' };
        return createService(id, 'store', { ...common, quorum: 'kv', storage: createStorage('volume', id), ...pin });
      });
  return [drawServer(dice, 'board', { site: drawExposure(dice) }), ...members];
};

/** Returns the services that could be added to these. Those of one entry come together. */
export function listAdditions(dice: Dice, services: readonly Service[]): Service[][] {
  const has = (id: string): boolean => services.some((service) => service.id === id);
  const site = dice.pick(services.filter((service) => service.site));
  const createCache = (type: StorageType): Service =>
    createService('cache', 'redis', { storage: createStorage(type, 'cache'), target: '/data' });
  const [cache, cacheReader] = [
    createCache('volume'),
    createService('replay', 'redis', { sharesWith: 'cache', isReadOnly: true }),
  ];
  const caches = dice.pick([[cache], [cache], [cache, cacheReader], [createCache('tmpfs volume')]]);
  const socket = { storage: createStorage('tmpfs volume', 'socket'), target: '/run/app' };
  const additions = [
    caches,
    [drawServer(dice, 'api', { neededBy: site.id, replicas: dice.pick([1, 1, 2]) })],
    [createService('queue', 'worker', socket), createService('mailer', 'worker', { sharesWith: 'queue' })],
    has('notes') ? [createService('worker', 'worker', { sharesWith: 'notes' })] : [],
    has('notes') ? [createService('viewer', 'app', { sharesWith: 'notes', isReadOnly: true })] : [],
    [createService('report', 'job', has('notes') ? { sharesWith: 'notes' } : {})],
    has('db') ? [createService('dumper', 'dumper', { sharesWith: 'db', isReadOnly: dice.chance(500) })] : [],
  ];
  const isPrivate = ({ hasStandby, storage }: Service): boolean =>
    hasStandby === true || storage?.type === 'anonymous volume';
  const canMount = ({ sharesWith }: Service): boolean => !services.some((s) => s.id === sharesWith && isPrivate(s));
  return additions.filter(([first]) => first && !has(first.id) && canMount(first));
}

/** Each task costs processor time, so most projects have one site. */
export function drawProject(dice: Dice, topology: Topology): Project {
  const kinds = [drawNotes, drawNotes, drawNotes, drawNotes, drawBlog, drawBlog, drawBlog];
  if (topology.hosts.length >= STORE_MEMBERS) kinds.push(drawBoard, drawBoard);
  const drawn = new Set([dice.pick(kinds), ...(dice.chance(100) ? [dice.pick(kinds)] : [])]);
  const sites = [...drawn].flatMap((drawSite) => drawSite(dice, topology));
  const others = listAdditions(dice, sites).filter(([first]) => dice.chance(first?.program === 'redis' ? 350 : 120));
  const services = [...sites, ...others.flat()];
  return {
    services,
    ...drawBackups(dice, services),
    ...(dice.chance(250) && { secretVersion: 1 }),
    hasVariable: dice.chance(300),
  };
}

export const hasSetPolicy = ({ backup }: Project): boolean => backup === 'stack' || backup === 'default';

export const listStorage = ({ storage, uploads }: Service): Storage[] =>
  [storage, uploads?.storage].filter((each) => each !== undefined);

/** Whether visitors' numbers are only in this service. A standby and a clustered store have their own copies. */
export const hasOnlyCopy = ({ id, program, hasStandby }: Service): boolean =>
  id === 'notes' || (program === 'postgres' && !hasStandby);

/** Whether more replicas are harmless: SQLite locks its files on one host, and all replicas must get the same volumes. */
export const canShareData = (service: Service): boolean =>
  service.mayScale === true &&
  service.id === 'notes' &&
  !service.savesAtStop &&
  service.isShared !== false &&
  listStorage(service).every(({ type }) => ['volume', 'fixed volume', 'project folder'].includes(type));

export const canBeUpgraded = ({ id, savesAtStop }: Service): boolean =>
  id === 'blog' || id === 'pages' || (id === 'notes' && !savesAtStop);

function drawBackups(dice: Dice, services: readonly Service[]): Pick<Project, 'backup' | 'freezes' | 'restoresOnLoss'> {
  const backup = dice.pick(['none', 'stack', 'stack', 'stack', 'volumes', 'volumes'] as const);
  const hasStorage = (isFit: (service: Service) => boolean, ...types: StorageType[]): boolean =>
    services.some((service) => isFit(service) && listStorage(service).some(({ type }) => types.includes(type)));
  if (backup === 'none' || !hasStorage(({ hasStandby }) => !hasStandby, 'volume', 'fixed volume', 'project folder'))
    return { backup };
  // A restore is hardest for a task that needs more than one place.
  const restoreShare = services.some(({ uploads }) => uploads) ? 800 : 400;
  const restores = hasStorage(hasOnlyCopy, 'volume', 'fixed volume') && dice.chance(restoreShare);
  const freezes = restores ? 'every minute' : dice.pick(['on request', 'every minute'] as const);
  return {
    backup,
    ...(dice.chance(restores ? 700 : 500) && { freezes }),
    ...(restores && { restoresOnLoss: dice.chance(750) ? { maxAge: dice.pick(['1h', '2m', '30s']) } : {} }),
  };
}

/** A renamed service gets another host name, as under Compose. So `mayRename` rules out a program that needs it. */
export function drawNamingTraits(dice: Dice, project: Project, mayRename: boolean): Project {
  const keepsDataUnderHostname = dice.chance(500) && !mayRename;
  const meetsBy = dice.chance(667) && dice.pick(['service name', 'hostname'] as const);
  const services = project.services.map((service) => ({
    ...service,
    ...(service.id === 'notes' && !service.savesAtStop && keepsDataUnderHostname && { keepsDataUnderHostname }),
    ...(service.quorum && meetsBy && { meetsBy }),
  }));
  return { ...project, services };
}
