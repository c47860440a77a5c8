/**
 * Finds a Node.js on a host, or uploads one. This uses only sh, since it must run before the installer, which needs
 * Node.js.
 */
import { hasCode, messageOf, swarmError } from '../../../lib/errors.js';
import { FACTS_SCRIPT, parseFacts, platformOf, usesOwn, type Facts, type Found } from './choice.js';
import type { Offer, Supply } from './supply.js';

/** Not in /run or /var, which hosts may mount with noexec. The folders of versions get hard links to this file. */
const SENT = '/usr/local/lib/swarm-ts/.sent/bin/node';

/**
 * Stores a Node.js from stdin. `$1` is the path, `$2` the checksum, `$3` the version. A broken connection looks like
 * the end of the input, so the file gets its final name only when it is complete and has run. There is no lock, since a
 * stalled connection would hold it for hours.
 */
const RECEIVE = `umask 022 && mkdir -p "\${1%/*}" && cd "\${1%/*}" && rm -f draft.* || exit
fail() { rm -f draft.$$; echo "$1" >&2; exit 1; }
gzip -dc >draft.$$ && [ "$(sha256sum <draft.$$)" = "$2  -" ] || fail "Node.js has not arrived whole. Run this command again"
chmod 755 draft.$$ && said=$(./draft.$$ --version 2>&1)
case $said in *libatomic*) said="$said. Install the package libatomic1 or libatomic, and run this command again" ;; esac
[ "$said" = "v$3" ] || fail "Node.js $3 does not run here: $said"
sync draft.$$; mv draft.$$ "$1"`;

/** Runs a script as root, and returns its output. Throws if it fails. */
export type Run = (script: string, input: string | Uint8Array, args: readonly string[]) => Promise<string>;

export interface NeededRuntime extends Pick<Offer, 'needsLibatomic'> {
  /** Says which Node.js this is, and where it comes from. */
  words: string;
}

type Choice = { kind: 'own' } | { kind: 'keep'; ours: Found } | { kind: 'send'; offer: Offer };

/** All methods throw NO_RUNTIME, and the errors of `Supply` and `run`. */
export class HostRuntime {
  readonly #host: string;
  readonly #run: Run;
  readonly #supply: Supply;
  readonly #sent: string;
  #facts: Facts | undefined;

  constructor(host: string, run: Run, supply: Supply, sent = SENT) {
    this.#host = host;
    this.#run = run;
    this.#supply = supply;
    this.#sent = sent;
  }

  /** Returns the Node.js that the host would get, after fetching it to this machine. Changes nothing on the host. */
  async needed(): Promise<NeededRuntime | undefined> {
    const choice = await this.#choose();
    if (choice.kind !== 'send') return undefined;
    const { version, from, needsLibatomic } = choice.offer;
    return { words: `Node.js ${version} (from ${from})`, needsLibatomic };
  }

  /**
   * Returns the path on the host of the Node.js to bundle with a new version. Returns undefined if the version uses the
   * host's own Node.js.
   */
  async forNewVersion(): Promise<string | undefined> {
    const choice = await this.#choose();
    if (choice.kind === 'own') return undefined;
    return choice.kind === 'keep' ? choice.ours.path : this.#send(choice.offer);
  }

  /**
   * Returns the Node.js that runs the installer. Prefers one that has worked on this host before, because the installer
   * must be able to roll back a broken new Node.js.
   */
  async forInstaller(): Promise<string> {
    const { ours, own, sent } = await this.#look();
    return (ours ?? own ?? sent)?.path ?? (await this.forNewVersion()) ?? 'node';
  }

  /** Must be called after another version has been installed. */
  forget(): void {
    this.#facts = undefined;
  }

  async #look(): Promise<Facts> {
    return (this.#facts ??= parseFacts(await this.#run(FACTS_SCRIPT, '', [this.#sent])));
  }

  async #choose(): Promise<Choice> {
    const facts = await this.#look();
    if (usesOwn(facts)) return { kind: 'own' };
    const { ours } = facts;
    const platform = platformOf(facts);
    if (ours) {
      const offer = typeof platform === 'string' ? await this.#supply.updateFor(platform, ours.version) : undefined;
      return offer ? { kind: 'send', offer } : { kind: 'keep', ours };
    }
    if (typeof platform !== 'string') throw swarmError('NO_RUNTIME', { host: this.#host, why: platform.why });
    try {
      return { kind: 'send', offer: await this.#supply.offerFor(platform) };
    } catch (error) {
      if (!hasCode(error, 'NODEJS_UNUSABLE')) throw error;
      const why = `needs one such as node-v24.*-${platform}.tar.gz: ${messageOf(error)}`;
      throw swarmError('NO_RUNTIME', { host: this.#host, why }, { cause: error });
    }
  }

  async #send(offer: Offer): Promise<string> {
    if ((await this.#look()).sent?.version === offer.version) return this.#sent;
    await this.#run(RECEIVE, offer.gzipped, [this.#sent, offer.sha256, offer.version]);
    this.forget();
    return this.#sent;
  }
}
