/**
 * Keeps the managers' copies of the resource history alike: sends each minute to the others, and fetches what is
 * missing here.
 *
 * Owns: when the others are asked. It does so after the start and after a gap, and then with growing pauses.
 * Never: waits for a manager that is silent or of an older version; sends a minute again.
 */
import { Backoff } from '../../../lib/backoff.js';
import type { Cancel, Clock, Millis } from '../../../lib/clock.js';
import { messageOf, SwarmError } from '../../../lib/errors.js';
import type { Log } from '../../../lib/log.js';
import type { Random } from '../../../lib/random.js';
import { SingleFlight } from '../../../lib/single-flight.js';
import { Turns } from '../../../lib/turns.js';
import type { UsageBlock } from '../../../proto/gen/swarm/v1/UsageBlock.js';
import type { UsagePlace } from '../../../proto/gen/swarm/v1/UsagePlace.js';
import type { Archive } from './archive.js';
import { Block, TIERS } from './block.js';

/** What managers ask of each other. The methods reject with a SwarmError. */
export interface Copy {
  addMinute(minute: UsageBlock, signal: AbortSignal): Promise<void>;
  listBlocks(signal: AbortSignal): Promise<UsagePlace[]>;
  getBlock(place: UsagePlace, signal: AbortSignal): Promise<UsageBlock>;
}

/** Another manager. */
export interface Peer extends Copy {
  readonly addr: string;
  close(): void;
}

export interface CopiesOptions {
  /** Connects to the other managers. */
  peers: () => Peer[];
  clock: Clock;
  random: Random;
  log: Log;
}

const ASK_FIRST: Millis = 2_000;
const ASK_MOST: Millis = 1_800_000;

export class Copies {
  readonly #options: CopiesOptions;
  readonly #archive: Archive;
  readonly #backoff: Backoff;
  readonly #fetching = new SingleFlight(() => this.#fetch());
  readonly #stopping = new AbortController();
  #cancel: Cancel = () => undefined;

  constructor(archive: Archive, options: CopiesOptions) {
    this.#archive = archive;
    this.#options = options;
    this.#backoff = new Backoff({ first: ASK_FIRST, most: ASK_MOST, random: options.random });
  }

  async send(minute: UsageBlock): Promise<void> {
    const { signal } = this.#stopping;
    await Promise.all(this.#options.peers().map((peer) => this.#visit(peer, () => peer.addMinute(minute, signal))));
  }

  /** Reports that something may be missing here. Resolves when the others have been asked. */
  catchUp(): Promise<void> {
    this.#backoff.reset();
    return this.#fetching.ask();
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#fetching.settled();
    this.#cancel();
  }

  async #fetch(): Promise<void> {
    const { peers, clock } = this.#options;
    const { signal } = this.#stopping;
    this.#cancel();
    if (signal.aborted) return;
    // All are asked at once, so that a silent one delays nothing. Blocks come from one after the other, and so once.
    const turns = new Turns();
    const fetchFrom = async (peer: Peer): Promise<void> => {
      const places = await peer.listBlocks(signal);
      await turns.take(() => this.#fetchBlocks(peer, places));
    };
    await Promise.all(peers().map((peer) => this.#visit(peer, () => fetchFrom(peer))));
    this.#cancel = clock.after(this.#backoff.next(), () => void this.#fetching.ask());
  }

  /** Minutes first, since half hours follow from them. Newest first, since the oldest may find no room. */
  async #fetchBlocks(peer: Peer, places: readonly UsagePlace[]): Promise<void> {
    for (const tier of TIERS) {
      for (const place of places.filter(({ step }) => step === tier.step).sort((a, b) => b.start - a.start)) {
        if (!(await this.#archive.wants(tier, place))) continue;
        await this.#archive.addBlock(tier, Block.from(await peer.getBlock(place, this.#stopping.signal), tier));
      }
    }
  }

  /** Never rejects. */
  async #visit(peer: Peer, work: () => Promise<void>): Promise<void> {
    const { log } = this.#options;
    try {
      await work();
    } catch (error) {
      const message = 'cannot exchange the resource history with a manager now';
      if (error instanceof SwarmError) log.debug({ addr: peer.addr, reason: messageOf(error) }, message);
      else log.error({ addr: peer.addr, err: error }, message);
    } finally {
      peer.close();
    }
  }
}
