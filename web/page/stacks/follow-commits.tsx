/** What became of the latest commits of a followed branch, in the words of model/follow/verdict.ts. */
import type { CommitVerdictSummary, GitCommitSummary } from '../../protocol/follows.js';
import { ToneIcon } from '../ui/status.js';
import { RelativeTime, Sentence } from '../ui/text.js';
import type { StatusTone } from '../ui/tone.js';

const OUTCOME_TONES: Record<CommitVerdictSummary['outcome'], StatusTone> = {
  deploying: 'busy',
  waiting: 'busy',
  live: 'good',
  live_with_warnings: 'warn',
  failed: 'warn',
  superseded: 'idle',
  rolled_back: 'idle',
};

export const CommitLine = ({ commit: { id, subject, author } }: { commit: GitCommitSummary }) => (
  <>
    <code>{id}</code> <bdi>{subject}</bdi>
    {author && (
      <span class="soft">
        {' '}
        by <bdi>{author}</bdi>
      </span>
    )}
  </>
);

export const CommitVerdicts = ({ commits }: { commits: readonly CommitVerdictSummary[] }) => (
  <ul class="stacks-commits" aria-label="Commits">
    {commits.map(({ commit, outcome, summary, since, warnings }, index) => (
      <li key={index}>
        <ToneIcon tone={OUTCOME_TONES[outcome]} />
        <div>
          <CommitLine commit={commit} />
          <p class="soft small">
            It {summary}
            {since && (
              <>
                {' · '}
                <RelativeTime time={since} />
              </>
            )}
          </p>
          {warnings.map((text) => (
            <p key={text} class="small">
              <Sentence text={text} />
            </p>
          ))}
        </div>
      </li>
    ))}
  </ul>
);
