/** The releases of Node.js that this command can give to hosts. Each is fetched and compressed once, for all hosts. */
import { readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import { isOurRuntime } from '../../../host/runtime-file.js';
import type { Io } from '../../app.js';
import {
  archivesAt,
  newestFor,
  readFrom,
  sha256,
  unusable,
  type Checksums,
  type NodeArchive,
  type Platform,
} from './archives.js';
import { Mirror, NEWEST_LIST, NODEJS_ORG, parseChecksums, type MirrorIo } from './mirror.js';
import { PINNED } from './pinned.js';

export interface Offer {
  version: string;
  /** For messages. */
  from: string;
  /** The user has named its source. */
  isNamed: boolean;
  /** Returns the program `node`. Throws NODEJS_UNUSABLE. */
  load(): Promise<{ gzipped: Buffer; sha256: string }>;
}

export interface Sources {
  pinned: Checksums;
  /** The URL of the pinned archives, unless the user names a mirror. */
  origin: string;
  /** The Node.js that runs this command, if it runs on other machines too. */
  own: { version: string; platform: string; path: string } | undefined;
}

type SupplyIo = MirrorIo & Pick<Io, 'cwd'>;

/** The usual level of 6 takes longer than its gain takes to travel. */
const GZIP_LEVEL = 2;

export class Supply {
  readonly #io: SupplyIo;
  readonly #sources: Sources;
  readonly #offers = new Map<Platform, Promise<Offer | undefined>>();

  constructor(io: SupplyIo, sources: Sources = { pinned: PINNED, origin: NODEJS_ORG, own: ownNode() }) {
    this.#io = io;
    this.#sources = sources;
  }

  /** Throws FILE_UNREADABLE, NODEJS_UNUSABLE. */
  offerFor(platform: Platform): Promise<Offer | undefined> {
    const offer = this.#offers.get(platform) ?? this.#find(platform);
    this.#offers.set(platform, offer);
    return offer;
  }

  async #find(platform: Platform): Promise<Offer | undefined> {
    const named = this.#io.env['SWARM_NODEJS']?.trim() ?? '';
    if (named !== '') {
      const archive = newestFor(platform, await this.#archivesOf(named));
      if (!archive) throw unusable(named, `it has none for ${platform}`);
      return offerOf(archive, true, () => readFrom(archive, 'bin/node'));
    }
    const { pinned, origin, own } = this.#sources;
    const archive = newestFor(platform, new Mirror(origin, this.#io).archives(pinned));
    // The command of a release needs no download for hosts of its own platform.
    if (own?.platform === platform && (!archive || archive.version === own.version || isOurRuntime(own.path)))
      return offerOf({ version: own.version, from: 'this machine' }, false, () => readFile(own.path));
    return archive && offerOf(archive, false, () => readFrom(archive, 'bin/node'));
  }

  async #archivesOf(named: string): Promise<NodeArchive[]> {
    const { pinned } = this.#sources;
    if (!/^https?:\/\//i.test(named)) return archivesAt(resolve(this.#io.cwd, named), pinned);
    const mirror = new Mirror(named, this.#io);
    if (Object.keys(pinned).length > 0) return mirror.archives(pinned);
    return mirror.archives(parseChecksums((await mirror.get(NEWEST_LIST)).toString()));
  }
}

function offerOf(
  { version, from }: Pick<Offer, 'version' | 'from'>,
  isNamed: boolean,
  read: () => Promise<Buffer>,
): Offer {
  let loaded: ReturnType<Offer['load']> | undefined;
  const load = async (): ReturnType<Offer['load']> => {
    const program = await read();
    return { gzipped: await promisify(gzip)(program, { level: GZIP_LEVEL }), sha256: sha256(program) };
  };
  return { version, from, isNamed, load: () => (loaded ??= load()) };
}

/** The builds of distributions need libraries that a host lacks, and so do those for musl. */
function ownNode(): Sources['own'] {
  const isShared = Object.entries(process.config.variables).some(
    ([name, value]) => name.startsWith('node_shared') && String(value) === 'true',
  );
  if (process.platform !== 'linux' || isShared || readFileSync('/proc/self/maps', 'utf8').includes('/ld-musl-'))
    return undefined;
  return { version: process.versions.node, platform: `linux-${process.arch}`, path: process.execPath };
}
