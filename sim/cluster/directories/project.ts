/** The project that the user deploys from a folder on the first host: a database, and services that may share data. */
import { DEFAULTS_VERSIONS, LATEST_DEFAULTS } from '../../../model/defaults.js';
import type { Dice } from '../../dice.js';
import { PGDATA, POSTGRES_IMAGE } from '../postgres/files.js';

export const PROJECT = '/nonexistent/shop';
/** The database's folder in the project, and a symbolic link to it. */
export const [FOLDER, LINK] = ['data/db', 'current'];
export const [PRODUCTION, STAGING] = ['shop', 'staging'];
export const TARGET = 'vault';
/** The name of the volume in all stacks, if the file fixes it. */
const FIXED_NAME = 'main';

export interface Server {
  /** Two tags of one repository. */
  readonly images: readonly [string, string];
  readonly dataPath: string;
  /** The product recognizes it as a database. */
  readonly isKnown: boolean;
}
const POSTGRES: Server = { images: [POSTGRES_IMAGE, `${POSTGRES_IMAGE}-alpine`], dataPath: PGDATA, isKnown: true };
const UNKNOWN: Server = { images: ['good:1', 'good:2'], dataPath: '/data', isKnown: false };
export const APP_IMAGE = 'app:1';

/** The services that share a directory legitimately, in the groups in which a file has them. */
const SHARERS = [['web', 'worker'], ['sidecar'], ['reader'], ['media', 'thumbnails']] as const;
type Sharer = (typeof SHARERS)[number][number];

export interface Setup {
  readonly managers: number;
  readonly hosts: number;
  readonly defaults: string;
  readonly server: Server;
  readonly storage: 'volume' | 'fixed name' | 'folder';
  /** A constraint keeps the database on the first host. */
  readonly isPinned: boolean;
  readonly order: 'stop-first' | 'start-first';
  readonly sharers: readonly Sharer[];
  readonly hasFaults: boolean;
}

/** What the user edits in the file. */
export interface Edits {
  readonly service: string;
  /** The key of the database's volume. Unused with a folder. */
  readonly volume: string;
  readonly release: number;
  readonly hasOtherTag?: boolean;
  /** How the file names the database's folder. */
  readonly path?: 'direct' | 'nested' | 'linked';
}

export function drawSetup(dice: Dice): Setup {
  const managers = dice.chance(150) ? 3 : 1;
  const server = dice.chance(700) ? POSTGRES : UNKNOWN;
  // Only the defaults since 0.19 protect a program that the product does not know.
  const isUpgraded = server.isKnown && dice.chance(250);
  return {
    managers,
    server,
    hosts: Math.max(managers, dice.pick([1, 2, 2])),
    defaults: isUpgraded ? dice.pick(DEFAULTS_VERSIONS.filter((version) => version < '0.19')) : LATEST_DEFAULTS,
    storage: dice.pick(['volume', 'volume', 'fixed name', 'folder', 'folder']),
    isPinned: dice.chance(500),
    order: server.isKnown && dice.chance(200) ? 'start-first' : 'stop-first',
    sharers: SHARERS.filter(() => dice.chance(300)).flat(),
    hasFaults: dice.chance(700),
  };
}

export function renderFile(setup: Setup, stack: string, edits: Edits): string {
  const { server, storage, isPinned, order } = setup;
  const { service, volume, release, hasOtherTag, path } = edits;
  const image = server.images[hasOtherTag ? 1 : 0];
  const source = storage === 'folder' ? `./${path === 'linked' ? LINK : FOLDER}` : volume;
  const placement = { constraints: isPinned ? ['node.hostname==h1'] : [] };
  const database = {
    image,
    environment: { RELEASE: String(release), ...(path === 'nested' && { PGDATA: '/mnt/db' }) },
    volumes: [path === 'nested' ? './data:/mnt' : `${source}:${server.dataPath}`],
    // Without exec, a backup copies files. The world `data` has the WAL archive.
    deploy: { placement, update_config: { order }, labels: { 'swarm.exec': 'off' } },
  };
  const sharers: Record<Sharer, object> = {
    web: { image: APP_IMAGE, command: ['web'], volumes: ['uploads:/uploads'] },
    worker: { image: APP_IMAGE, command: ['worker'], volumes: ['uploads:/uploads'] },
    sidecar: { image, command: ['backup-loop'], volumes: [`${source}:${server.dataPath}`], deploy: { placement } },
    reader: { image, volumes: [`${source}:${server.dataPath}:ro`], deploy: { placement } },
    media: { image: APP_IMAGE, volumes: ['media:/media'], deploy: { replicas: 2 } },
    thumbnails: { image: APP_IMAGE, volumes: ['media:/media'] },
  };
  // Two sidecars on one directory would be copies of each other, which the product may refuse.
  const included = setup.sharers.filter((name) => stack === PRODUCTION || name !== 'sidecar');
  return JSON.stringify({
    ...(stack === PRODUCTION && { 'x-backup': { to: TARGET } }),
    services: { [service]: database, ...Object.fromEntries(included.map((name) => [name, sharers[name]])) },
    volumes: {
      ...(storage !== 'folder' && { [volume]: storage === 'fixed name' ? { name: `${FIXED_NAME}_${volume}` } : {} }),
      ...(included.includes('web') && { uploads: {} }),
      ...(included.includes('media') && { media: { 'x-shared': true } }),
    },
  });
}

export const isSharer = (service: string): boolean => SHARERS.flat().some((name) => service.endsWith(`_${name}`));
