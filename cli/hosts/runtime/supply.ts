/**
 * Provides the Node.js binaries that this command uploads to hosts. Each is fetched and compressed once, for all hosts.
 */
import { readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import { isOurRuntime } from '../../../host/runtime-file.js';
import type { Millis } from '../../../lib/clock.js';
import { SwarmError } from '../../../lib/errors.js';
import type { Io } from '../../app.js';
import { isOlder } from '../release.js';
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
import { Mirror, NEWEST_LIST, parseChecksums, type MirrorIo } from './mirror.js';
import { isOff, OFF } from './origin.js';
import { PINNED } from './pinned.js';

export interface Offer {
  version: string;
  /** Where the binary comes from, for messages. */
  from: string;
  /** The `node` executable, compressed. */
  gzipped: Buffer;
  sha256: string;
  /** Whether the binary links against libatomic, as the releases from 25 on do. */
  needsLibatomic: boolean;
}

/** A release that has not been read or downloaded yet. */
interface Candidate extends Pick<Offer, 'version' | 'from'> {
  read(): Promise<Buffer>;
}

export interface Sources {
  pinned: Checksums;
  /** The URL of nodejs.org/dist or of a mirror, or "off". */
  origin: string;
  /** The Node.js that runs this command, if it is portable to other machines. */
  own: { version: string; platform: string; path: string } | undefined;
}

type SupplyIo = MirrorIo & Pick<Io, 'cwd' | 'nodejsOrigin'>;

/** The default level of 6 costs more time than the smaller upload saves. */
const GZIP_LEVEL = 2;
/** Behind a firewall that drops packets, the user waits this long for the fallback. */
const LIST_SILENCE_MS: Millis = 20_000;

export class Supply {
  readonly #io: SupplyIo;
  readonly #sources: Sources;
  /** Cached by origin. */
  readonly #offers = new Map<string, Promise<Offer>>();
  readonly #warned = new Set<string>();
  /** The downloaded list of checksums. One is enough, since a command uses only one mirror. */
  #list: Promise<Buffer> | undefined;

  constructor(io: SupplyIo, sources: Sources = { pinned: PINNED, origin: io.nodejsOrigin ?? OFF, own: ownNode() }) {
    this.#io = io;
    this.#sources = sources;
  }

  /** Returns the Node.js for a host that has none. Throws NODEJS_UNUSABLE, and file errors. */
  async offerFor(platform: Platform): Promise<Offer> {
    const named = await this.#named(platform);
    if (named) return this.#load(named);
    try {
      return await this.#load(await this.#standard(platform));
    } catch (error) {
      const own = this.#own(platform);
      if (!own) throw error;
      this.#goOnAfter(error, `using this machine's Node.js ${own.version} for new hosts`);
      return this.#load(own);
    }
  }

  /**
   * Returns the Node.js that replaces the bundled one on a host, or undefined if there is no update. Only a source that
   * the user names in $SWARM_NODEJS can cause a downgrade, or fail an upgrade with the errors of `provide`.
   */
  async updateFor(platform: Platform, installed: string): Promise<Offer | undefined> {
    const named = await this.#named(platform);
    if (named) return named.version === installed ? undefined : this.#load(named);
    try {
      const standard = await this.#standard(platform);
      if (isOlder(installed, standard.version)) return await this.#load(standard);
    } catch (error) {
      this.#goOnAfter(error, 'going on without the newest Node.js');
    }
    // The local fallback must have the same major version: a failed download must not move hosts to another major
    // version, from which no later download would bring them back.
    const own = this.#own(platform);
    const isUpdate = own && majorOf(own.version) === majorOf(installed) && isOlder(installed, own.version);
    return isUpdate ? this.#load(own) : undefined;
  }

  async #named(platform: Platform): Promise<Candidate | undefined> {
    const named = this.#io.env['SWARM_NODEJS']?.trim() ?? '';
    if (named === '') return undefined;
    if (/^https?:\/\//i.test(named)) return this.#published(named, platform);
    return candidateIn(named, archivesAt(resolve(this.#io.cwd, named), this.#sources.pinned), platform);
  }

  async #standard(platform: Platform): Promise<Candidate> {
    const own = this.#own(platform);
    // A command that runs on its own bundled Node.js needs no download for hosts of the same platform.
    if (own && isOurRuntime(own.path)) return own;
    const published = await this.#published(this.#sources.origin, platform);
    return own?.version === published.version ? own : published;
  }

  async #published(url: string, platform: Platform): Promise<Candidate> {
    const { pinned } = this.#sources;
    const mirror = new Mirror(url, this.#io);
    if (Object.keys(pinned).length > 0) return candidateIn(url, mirror.archives(pinned), platform);
    const list = await (this.#list ??= mirror.get(NEWEST_LIST, LIST_SILENCE_MS));
    return candidateIn(url, mirror.archives(parseChecksums(list.toString())), platform);
  }

  #own(platform: Platform): (Candidate & { path: string }) | undefined {
    const { own } = this.#sources;
    return own?.platform === platform ? { ...own, from: 'this machine', read: () => readFile(own.path) } : undefined;
  }

  #load(candidate: Candidate): Promise<Offer> {
    const offer = this.#offers.get(candidate.from) ?? offerOf(candidate);
    this.#offers.set(candidate.from, offer);
    return offer;
  }

  /** Warns of a failed download, once for all hosts. */
  #goOnAfter(error: unknown, instead: string): void {
    if (!(error instanceof SwarmError)) throw error;
    if (isOff(this.#sources.origin) || this.#warned.has(instead)) return;
    this.#warned.add(instead);
    this.#io.err(`Warning: ${instead}: ${error.message}\n`);
  }
}

const majorOf = (version: string): number => Number.parseInt(version, 10);

function candidateIn(source: string, archives: readonly NodeArchive[], platform: Platform): Candidate {
  const archive = newestFor(platform, archives);
  if (!archive) throw unusable(source, `it has none for ${platform}`);
  return { version: archive.version, from: archive.from, read: () => readFrom(archive, 'bin/node') };
}

async function offerOf(candidate: Candidate): Promise<Offer> {
  const { version, from } = candidate;
  const program = await candidate.read();
  const gzipped = await promisify(gzip)(program, { level: GZIP_LEVEL });
  return { version, from, gzipped, sha256: sha256(program), needsLibatomic: program.includes('\0libatomic.so.1\0') };
}

/** Returns undefined for the builds of distributions and for musl, since they need libraries that a host may lack. */
function ownNode(): Sources['own'] {
  const isShared = Object.entries(process.config.variables).some(
    ([name, value]) => name.startsWith('node_shared') && String(value) === 'true',
  );
  if (process.platform !== 'linux' || isShared || readFileSync('/proc/self/maps', 'utf8').includes('/ld-musl-'))
    return undefined;
  return { version: process.versions.node, platform: `linux-${process.arch}`, path: process.execPath };
}
