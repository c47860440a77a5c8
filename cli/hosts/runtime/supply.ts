/**
 * Provides the Node.js binaries that this command uploads to hosts. They come from the file, folder or URL in
 * $SWARM_NODEJS, or else from nodejs.org or a mirror, with this machine's own Node.js as the fallback. Each is fetched
 * and compressed once, for all hosts.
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
import { isOlderVersion } from '../release.js';
import {
  findArchives,
  findNewestArchive,
  extractFile,
  computeSha256,
  nodejsUnusableError,
  type Checksums,
  type NodejsArchive,
  type NodejsPlatform,
} from './archives.js';
import { NodejsMirror, LATEST_CHECKSUMS_PATH, parseChecksums, type MirrorIo } from './mirror.js';
import { isNodejsMirrorOff, NODEJS_MIRROR_OFF } from './origin.js';
import { PINNED } from './pinned.js';
import { createWarning } from '../../../model/warnings/warning.js';
import { printWarning } from '../../render/warning.js';

export interface NodejsBinary {
  version: string;
  /** Where the binary comes from, for messages. */
  origin: string;
  /** The `node` executable, compressed. */
  gzipped: Buffer;
  sha256: string;
  /** Whether the binary links against libatomic, as the releases from 25 on do. */
  needsLibatomic: boolean;
}

/** A release that has not been read or downloaded yet. */
interface Candidate extends Pick<NodejsBinary, 'version' | 'origin'> {
  read(): Promise<Buffer>;
}

export interface NodejsSources {
  /**
   * The checksums of the Node.js archives that this version of swarm-ts was released with. If empty, the newest release
   * is used.
   */
  pinned: Checksums;
  /** The URL of nodejs.org/dist or of a mirror, or "off". */
  origin: string;
  /** The Node.js that runs this command, if it is portable to other machines. */
  local: { version: string; platform: string; path: string } | undefined;
}

type NodejsProviderIo = MirrorIo & Pick<Io, 'cwd' | 'nodejsOrigin'>;

/** The default level of 6 costs more time than the smaller upload saves. */
const GZIP_LEVEL = 2;
/** Behind a firewall that drops packets, the user waits this long for the fallback. */
const CHECKSUMS_IDLE_TIMEOUT_MS: Millis = 20_000;

export class NodejsProvider {
  readonly #io: NodejsProviderIo;
  readonly #sources: NodejsSources;
  /** Cached by origin. */
  readonly #binaries = new Map<string, Promise<NodejsBinary>>();
  readonly #warned = new Set<string>();
  /** The downloaded list of checksums. One is enough, since a command uses only one mirror. */
  #checksumList: Promise<Buffer> | undefined;

  constructor(
    io: NodejsProviderIo,
    sources: NodejsSources = {
      pinned: PINNED,
      origin: io.nodejsOrigin ?? NODEJS_MIRROR_OFF,
      local: detectPortableNodejs(),
    },
  ) {
    this.#io = io;
    this.#sources = sources;
  }

  /** Returns the Node.js for a host that has none. Throws NODEJS_UNUSABLE, and file errors. */
  async provide(platform: NodejsPlatform): Promise<NodejsBinary> {
    const userChoice = await this.#findUserChoice(platform);
    if (userChoice) return this.#load(userChoice);
    try {
      return await this.#load(await this.#findDefault(platform));
    } catch (error) {
      const local = this.#findLocal(platform);
      if (!local) throw error;
      this.#warnAboutFallback(error, `using this machine's Node.js ${local.version} for new hosts`);
      return this.#load(local);
    }
  }

  /**
   * Returns the Node.js that replaces the one that was installed with swarm-ts on a host, or undefined if there is no
   * update. Only a source that the user names in $SWARM_NODEJS can cause a downgrade, or fail an upgrade with the
   * errors of `provide`.
   */
  async findUpdate(platform: NodejsPlatform, installed: string): Promise<NodejsBinary | undefined> {
    const userChoice = await this.#findUserChoice(platform);
    if (userChoice) return userChoice.version === installed ? undefined : this.#load(userChoice);
    try {
      const defaultChoice = await this.#findDefault(platform);
      if (isOlderVersion(installed, defaultChoice.version)) return await this.#load(defaultChoice);
    } catch (error) {
      this.#warnAboutFallback(error, 'going on without the newest Node.js');
    }
    // The local fallback must have the same major version: a failed download must not move hosts to another major
    // version, from which no later download would bring them back.
    const local = this.#findLocal(platform);
    const isUpdate =
      local &&
      getMajorVersion(local.version) === getMajorVersion(installed) &&
      isOlderVersion(installed, local.version);
    return isUpdate ? this.#load(local) : undefined;
  }

  async #findUserChoice(platform: NodejsPlatform): Promise<Candidate | undefined> {
    const userChoice = this.#io.env['SWARM_NODEJS']?.trim() ?? '';
    if (userChoice === '') return undefined;
    if (/^https?:\/\//i.test(userChoice)) return this.#findPublished(userChoice, platform);
    return pickCandidate(userChoice, findArchives(resolve(this.#io.cwd, userChoice), this.#sources.pinned), platform);
  }

  async #findDefault(platform: NodejsPlatform): Promise<Candidate> {
    const local = this.#findLocal(platform);
    // A command that runs on the Node.js that was installed with swarm-ts needs no download for hosts of the same
    // platform.
    if (local && isOurRuntime(local.path)) return local;
    const published = await this.#findPublished(this.#sources.origin, platform);
    return local?.version === published.version ? local : published;
  }

  async #findPublished(url: string, platform: NodejsPlatform): Promise<Candidate> {
    const { pinned } = this.#sources;
    const mirror = new NodejsMirror(url, this.#io);
    if (Object.keys(pinned).length > 0) return pickCandidate(url, mirror.listArchives(pinned), platform);
    const list = await (this.#checksumList ??= mirror.get(LATEST_CHECKSUMS_PATH, CHECKSUMS_IDLE_TIMEOUT_MS));
    return pickCandidate(url, mirror.listArchives(parseChecksums(list.toString())), platform);
  }

  #findLocal(platform: NodejsPlatform): (Candidate & { path: string }) | undefined {
    const { local } = this.#sources;
    return local?.platform === platform
      ? { ...local, origin: 'this machine', read: () => readFile(local.path) }
      : undefined;
  }

  #load(candidate: Candidate): Promise<NodejsBinary> {
    return this.#binaries.getOrInsertComputed(candidate.origin, () => compressCandidate(candidate));
  }

  /** Warns of a failed download, once for all hosts. */
  #warnAboutFallback(error: unknown, fallback: string): void {
    if (!(error instanceof SwarmError)) throw error;
    if (isNodejsMirrorOff(this.#sources.origin) || this.#warned.has(fallback)) return;
    this.#warned.add(fallback);
    printWarning(this.#io, createWarning('nodejs_source_failed', `${fallback}: ${error.message}`));
  }
}

const getMajorVersion = (version: string): number => Number.parseInt(version, 10);

function pickCandidate(source: string, archives: readonly NodejsArchive[], platform: NodejsPlatform): Candidate {
  const archive = findNewestArchive(platform, archives);
  if (!archive) throw nodejsUnusableError(source, `it has none for ${platform}`);
  return { version: archive.version, origin: archive.origin, read: () => extractFile(archive, 'bin/node') };
}

async function compressCandidate(candidate: Candidate): Promise<NodejsBinary> {
  const { version, origin } = candidate;
  const program = await candidate.read();
  const gzipped = await promisify(gzip)(program, { level: GZIP_LEVEL });
  return {
    version,
    origin,
    gzipped,
    sha256: computeSha256(program),
    needsLibatomic: program.includes('\0libatomic.so.1\0'),
  };
}

/** Returns undefined for the builds of distributions and for musl, since they need libraries that a host may lack. */
function detectPortableNodejs(): NodejsSources['local'] {
  const usesSharedLibraries = Object.entries(process.config.variables).some(
    ([name, value]) => name.startsWith('node_shared') && String(value) === 'true',
  );
  if (
    process.platform !== 'linux' ||
    usesSharedLibraries ||
    readFileSync('/proc/self/maps', 'utf8').includes('/ld-musl-')
  )
    return undefined;
  return { version: process.versions.node, platform: `linux-${process.arch}`, path: process.execPath };
}
