/**
 * Finds a Node.js (the "runtime") for swarm-ts on a host, or uploads one. This uses only sh, since it must run before
 * the installer, the Node.js program that installs swarm-ts there.
 */
import { hasCode, getErrorMessage, swarmError } from '../../../lib/errors.js';
import {
  RUNTIME_FACTS_SCRIPT,
  parseRuntimeFacts,
  resolvePlatform,
  usesSystemNodejs,
  type RuntimeFacts,
  type NodejsInstallation,
} from './choice.js';
import { UPLOAD_PATH } from './layout.js';
import type { NodejsBinary, NodejsProvider } from './supply.js';

/**
 * Stores a Node.js from stdin. `$1` is the path, `$2` the checksum, `$3` the version. A broken connection looks like
 * the end of the input, so the file gets its final name only when it is complete and has run. There is no lock, since a
 * stalled connection would hold it for hours.
 */
const UPLOAD_SCRIPT = `umask 022 && mkdir -p "\${1%/*}" && cd "\${1%/*}" && rm -f draft.* || exit
fail() { rm -f draft.$$; echo "$1" >&2; exit 1; }
gzip -dc >draft.$$ && [ "$(sha256sum <draft.$$)" = "$2  -" ] || fail "Node.js has not arrived whole. Run this command again"
chmod 755 draft.$$ && said=$(./draft.$$ --version 2>&1)
case $said in *libatomic*) said="$said. Install the package libatomic1 or libatomic, and run this command again" ;; esac
[ "$said" = "v$3" ] || fail "Node.js $3 does not run here: $said"
sync draft.$$; mv draft.$$ "$1"`;

/** Runs a script as root, and returns its output. Throws if it fails. */
export type RootScriptRunner = (script: string, input: string | Uint8Array, args: readonly string[]) => Promise<string>;

export interface NeededRuntime extends Pick<NodejsBinary, 'needsLibatomic'> {
  /** Says which Node.js this is, and where it comes from. */
  description: string;
}

/**
 * Which Node.js a new version of swarm-ts uses: the host's own, the one bundled with the installed version ('keep'), or
 * one that must be uploaded ('send').
 */
type RuntimeDecision =
  | { kind: 'own' }
  | { kind: 'keep'; bundled: NodejsInstallation }
  | { kind: 'send'; offer: NodejsBinary };

/** All methods throw NO_RUNTIME, and the errors of `NodejsProvider` and `run`. */
export class HostRuntime {
  readonly #host: string;
  readonly #run: RootScriptRunner;
  readonly #nodejsProvider: NodejsProvider;
  readonly #uploadPath: string;
  #facts: RuntimeFacts | undefined;

  constructor(host: string, run: RootScriptRunner, nodejsProvider: NodejsProvider, uploadPath = UPLOAD_PATH) {
    this.#host = host;
    this.#run = run;
    this.#nodejsProvider = nodejsProvider;
    this.#uploadPath = uploadPath;
  }

  /**
   * Returns the Node.js that would be uploaded to the host, after fetching it to this machine, or undefined if the host
   * needs none. Changes nothing on the host.
   */
  async findNeeded(): Promise<NeededRuntime | undefined> {
    const decision = await this.#decide();
    if (decision.kind !== 'send') return undefined;
    const { version, origin, needsLibatomic } = decision.offer;
    return { description: `Node.js ${version} (from ${origin})`, needsLibatomic };
  }

  /**
   * Returns the path on the host of the Node.js to bundle with a new version of swarm-ts. Returns undefined if the
   * version uses the host's own Node.js.
   */
  async provideForNewVersion(): Promise<string | undefined> {
    const decision = await this.#decide();
    if (decision.kind === 'own') return undefined;
    return decision.kind === 'keep' ? decision.bundled.path : this.#upload(decision.offer);
  }

  /**
   * Returns the Node.js that runs the installer. Prefers one that has worked on this host before, because the installer
   * must be able to roll back a broken new Node.js.
   */
  async provideForInstaller(): Promise<string> {
    const { bundled, system, uploaded } = await this.#getFacts();
    return (bundled ?? system ?? uploaded)?.path ?? (await this.provideForNewVersion()) ?? 'node';
  }

  /**
   * Drops the cached facts about the host's platform and Node.js installations. Must be called after another version of
   * swarm-ts has been installed.
   */
  invalidateFacts(): void {
    this.#facts = undefined;
  }

  async #getFacts(): Promise<RuntimeFacts> {
    return (this.#facts ??= parseRuntimeFacts(await this.#run(RUNTIME_FACTS_SCRIPT, '', [this.#uploadPath])));
  }

  async #decide(): Promise<RuntimeDecision> {
    const facts = await this.#getFacts();
    if (usesSystemNodejs(facts)) return { kind: 'own' };
    const { bundled } = facts;
    const platform = resolvePlatform(facts);
    if (bundled) {
      const binary =
        typeof platform === 'string' ? await this.#nodejsProvider.findUpdate(platform, bundled.version) : undefined;
      return binary ? { kind: 'send', offer: binary } : { kind: 'keep', bundled };
    }
    if (typeof platform !== 'string') throw swarmError('NO_RUNTIME', { host: this.#host, why: platform.why });
    try {
      return { kind: 'send', offer: await this.#nodejsProvider.provide(platform) };
    } catch (error) {
      if (!hasCode(error, 'NODEJS_UNUSABLE')) throw error;
      const why = `needs one such as node-v26.*-${platform}.tar.gz: ${getErrorMessage(error)}`;
      throw swarmError('NO_RUNTIME', { host: this.#host, why }, { cause: error });
    }
  }

  async #upload(binary: NodejsBinary): Promise<string> {
    if ((await this.#getFacts()).uploaded?.version === binary.version) return this.#uploadPath;
    await this.#run(UPLOAD_SCRIPT, binary.gzipped, [this.#uploadPath, binary.sha256, binary.version]);
    this.invalidateFacts();
    return this.#uploadPath;
  }
}
