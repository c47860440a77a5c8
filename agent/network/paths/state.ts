/**
 * The state machine for the health of the network path to another node, which is tested with probe packets in periodic
 * rounds. It records what the probes have shown, and chooses the packet sizes to probe next. A full-size probe is as
 * large as the path's `mtu`. If that probe is lost, smaller probes find out whether the path is dead or only drops
 * large packets. The state counts rounds instead of time, so a process that was stalled has missed one round at most.
 * Pure.
 */

/** A path is broken after this many consecutive rounds without an answer to a full-size probe. */
export const ROUNDS_TO_FAIL = 10;
/** The limit is higher for a path that has never worked: the peer may still be setting up its networks. */
const ROUNDS_TO_FAIL_NEW_PATH = 18;
/** A broken path is healthy again after this many consecutive answers. */
const ANSWERS_TO_HEAL = 3;
/** After so many rounds without any answer, earlier answers to smaller probes no longer count. */
const ROUNDS_OF_SILENCE = 4;
export const SMALL_PROBE_BYTES = 60;
/** The binary search only tries sizes that are multiples of this. */
const PRECISION_BYTES = 10;

export interface PathState {
  verdict: 'unknown' | 'healthy' | 'broken';
  /** For a broken path, the largest packet size that gets through; 0 if none does. */
  maxPacketSize: number;
  /** For a broken path, the number of consecutive answers to full-size probes. */
  consecutiveReplies: number;
  /** Set while unanswered full-size probes are being investigated. */
  search?: SizeSearch;
}

/** A binary search for the largest size that arrives. Any answer to a full-size probe ends the search. */
interface SizeSearch {
  rounds: number;
  silentRounds: number;
  largestAnswered: number;
  smallestLost: number;
}

export const UNKNOWN_PATH_STATE: PathState = { verdict: 'unknown', maxPacketSize: 0, consecutiveReplies: 0 };
const HEALTHY: PathState = { ...UNKNOWN_PATH_STATE, verdict: 'healthy' };

/** Whether the path is "suspect": its verdict may be about to change. Such a path is probed in every round. */
export const isSuspect = ({ search, consecutiveReplies }: PathState): boolean =>
  search !== undefined || consecutiveReplies > 0;

export const markSuspect = (state: PathState, mtu: number): Required<PathState> => ({
  ...state,
  search: state.search ?? { rounds: 0, silentRounds: 0, largestAnswered: 0, smallestLost: mtu },
});

/**
 * Returns the packet sizes for the next round. The largest size comes first, because the peer's kernel answers only
 * about one probe a second (net.ipv4.icmp_ratelimit).
 */
export function listProbeSizes({ verdict, search }: PathState, mtu: number): number[] {
  if (search && search.largestAnswered > 0) return [mtu, computeMidpoint(search), SMALL_PROBE_BYTES];
  return verdict === 'broken' || search?.rounds ? [mtu, SMALL_PROBE_BYTES] : [mtu];
}

const computeMidpoint = ({ largestAnswered, smallestLost }: SizeSearch): number =>
  Math.floor((largestAnswered + smallestLost) / 2 / PRECISION_BYTES) * PRECISION_BYTES;

/** Returns the state after a full-size probe was answered. */
export function recordAnswer({ verdict, maxPacketSize, consecutiveReplies }: PathState): PathState {
  return verdict === 'broken' && consecutiveReplies + 1 < ANSWERS_TO_HEAL
    ? { verdict, maxPacketSize, consecutiveReplies: consecutiveReplies + 1 }
    : HEALTHY;
}

/**
 * Returns the state after a round in which no full-size probe was answered. `largest` is the largest size that was
 * answered in the round, or 0.
 */
export function recordMiss(state: PathState, largest: number, mtu: number): PathState {
  /** A broken path is unchanged if it still drops all packets, or still drops only the large ones. */
  const isUnchanged = state.verdict === 'broken' && (largest === 0) === (state.maxPacketSize === 0);
  if (isUnchanged && !state.search) return { ...state, consecutiveReplies: 0 };
  const search = narrowSearch(markSuspect(state, mtu).search, largest);
  const roundsToFail = state.verdict === 'unknown' ? ROUNDS_TO_FAIL_NEW_PATH : ROUNDS_TO_FAIL;
  if (search.rounds < roundsToFail) return { ...state, consecutiveReplies: 0, search };
  return { verdict: 'broken', maxPacketSize: search.largestAnswered, consecutiveReplies: 0 };
}

function narrowSearch(search: SizeSearch, largest: number): SizeSearch {
  const silentRounds = largest === 0 ? search.silentRounds + 1 : 0;
  const isMiddleLost = search.largestAnswered > 0 && largest > 0 && largest < computeMidpoint(search);
  return {
    rounds: search.rounds + 1,
    silentRounds,
    largestAnswered: silentRounds < ROUNDS_OF_SILENCE ? Math.max(search.largestAnswered, largest) : 0,
    smallestLost: isMiddleLost ? computeMidpoint(search) : search.smallestLost,
  };
}

/** Returns the largest packet size that gets through, as the result of a test. Undefined if it is too early to say. */
export function getWorkingSize(state: PathState, mtu: number): number | undefined {
  if (state.search) return state.search.rounds < ROUNDS_TO_FAIL ? undefined : state.search.largestAnswered;
  if (state.consecutiveReplies > 0 || state.verdict === 'unknown') return undefined;
  return state.verdict === 'healthy' ? mtu : state.maxPacketSize;
}
