/**
 * The voting app's data: parses votes from forms and cookies, encodes them for the Redis queue, and computes the
 * result. Pure.
 */

export type VoteChoice = 'a' | 'b';

export interface CastVote {
  voter: string;
  choice: VoteChoice;
  /** Milliseconds since 1970, by the clock of the container that received the vote. */
  at: number;
}

/** Names of the two choices, from OPTION_A and OPTION_B. */
export type ChoiceLabels = Record<VoteChoice, string>;

export const readChoiceLabels = (env: Readonly<Record<string, string | undefined>>): ChoiceLabels => ({
  a: env['OPTION_A'] || 'Tea',
  b: env['OPTION_B'] || 'Coffee',
});

/** The Redis list with votes that no worker has taken yet. */
export const QUEUE = 'votes';
/** The Redis list where a worker keeps the votes it has taken until they are in the database. */
export const getProcessingListKey = (worker: string): string => `votes:taken:${worker}`;

const VOTER_ID = /^[0-9a-f-]{36}$/;

/** Returns the choice in a posted form, if it has one. */
export function parseChoice(form: string): VoteChoice | undefined {
  const choice = new URLSearchParams(form).get('vote');
  return choice === 'a' || choice === 'b' ? choice : undefined;
}

/** Returns the voter's id and last choice from the cookies of a request. */
export function parseCookies(header = ''): { voter?: string; choice?: VoteChoice } {
  const cookies = new Map(
    header.split(';').map((part) => {
      const [name = '', value = ''] = part.trim().split('=');
      return [name, value];
    }),
  );
  const [voter = '', choice] = [cookies.get('voter'), cookies.get('choice')];
  return {
    ...(VOTER_ID.test(voter) && { voter }),
    ...((choice === 'a' || choice === 'b') && { choice }),
  };
}

const YEAR_S = 365 * 24 * 3600;

export const formatCookies = (voter: string, choice: VoteChoice): string[] =>
  [`voter=${voter}`, `choice=${choice}`].map(
    (cookie) => `${cookie}; Path=/; Max-Age=${YEAR_S}; HttpOnly; SameSite=Lax`,
  );

export const encodeVote = (vote: CastVote): string => JSON.stringify(vote);

/**
 * Returns the vote in an entry of the queue. Returns undefined for a malformed entry, which must not block the queue.
 */
export function decodeVote(entry: string): CastVote | undefined {
  try {
    const { voter, choice, at } = JSON.parse(entry) as Partial<CastVote>;
    const isValid = typeof voter === 'string' && (choice === 'a' || choice === 'b') && typeof at === 'number';
    return isValid ? { voter, choice, at } : undefined;
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}

/** Returns the latest vote of each voter, because an SQL statement can change a row only once. */
export function keepLatestVotes(votes: readonly CastVote[]): CastVote[] {
  const byVoter = new Map<string, CastVote>();
  for (const vote of votes) {
    const other = byVoter.get(vote.voter);
    if (other === undefined || other.at <= vote.at) byVoter.set(vote.voter, vote);
  }
  return [...byVoter.values()];
}

export type VoteCounts = Record<VoteChoice, number>;

/** Returns whole percentages that add up to 100. Both are 50 when nobody has voted. */
export function computeShares({ a, b }: VoteCounts): VoteCounts {
  const share = a + b === 0 ? 50 : Math.round((100 * a) / (a + b));
  return { a: share, b: 100 - share };
}
