/** Lists the revisions of a service, each with a button to roll back to it. */
import { Undo2 } from 'lucide-preact';
import { useState } from 'preact/hooks';
import type { ServiceSummary } from '../../protocol/picture.js';
import type { Revision } from '../../protocol/services.js';
import { ActionButton } from '../actions/act.js';
import { to } from '../address.js';
import { useAnswer } from '../link/calls.js';
import { outage } from '../link/cluster.js';
import { Button } from '../ui/button.js';
import { troubleWith } from '../ui/standing.js';
import { Answered, Empty } from '../ui/states.js';
import { Status, Tag } from '../ui/status.js';
import type { Standing } from '../ui/tone.js';
import { Ago, Differences } from '../ui/text.js';
import { countText } from '../ui/words.js';

const REVISIONS_MAX = 4;
const DIFFERENCES_MAX = 5;

export function Revisions({ service }: { service: ServiceSummary }) {
  const answer = useAnswer('service.revisions', { service: service.name });
  const [isWhole, setWhole] = useState(false);
  if (!answer.data && outage.value)
    return (
      <Empty title="The revisions cannot be read now">
        <p>They appear when a majority of the managers answers again.</p>
      </Empty>
    );
  return (
    <Answered answer={answer}>
      {(all) => (
        <>
          {all.length === 0 && <Empty title="No revision is recorded yet" />}
          <ol class="list">
            {all.slice(0, isWhole ? undefined : REVISIONS_MAX).map((revision, index) => (
              <Item key={revision.number} service={service} revision={revision} isPresent={index === 0} />
            ))}
          </ol>
          {!isWhole && all.length > REVISIONS_MAX && (
            <div class="table-more">
              <Button look="quiet" onClick={() => setWhole(true)}>
                Show {countText(all.length - REVISIONS_MAX, 'older revision')}
              </Button>
            </div>
          )}
        </>
      )}
    </Answered>
  );
}

const OUTCOMES: Record<Revision['outcome'], Standing> = {
  well: { tone: 'good', word: 'Stable' },
  failed: { tone: 'warn', word: 'Failed' },
  untried: { tone: 'idle', word: 'Not verified' },
};

/** `problemStatus`: the service's current problem, if this is its current revision. */
function standingOf({ outcome, hasRelapsed }: Revision, trouble: Standing | undefined): Standing {
  if (hasRelapsed) return { tone: trouble?.tone ?? 'warn', word: 'Stable, then crashed' };
  if (outcome === 'well' && trouble)
    return { tone: trouble.tone, word: `Stable, but now: ${trouble.word.toLowerCase()}` };
  return outcome === 'failed' && trouble ? { ...OUTCOMES.failed, tone: trouble.tone } : OUTCOMES[outcome];
}

function storyOf({ cause, author, restores }: Revision): string {
  const by = author && ` by ${author}`;
  const stories = {
    found: 'Existed before the history began',
    created: `Created${by}`,
    updated: `Updated${by}`,
    auto_updated: 'Updated automatically',
    rolled_back: `Rolled back${restores > 0 ? ` to ${restores}` : ''}${by}`,
  };
  return stories[cause];
}

function Item({ service, revision, isPresent }: { service: ServiceSummary; revision: Revision; isPresent: boolean }) {
  const { number, createdAt, deploy, isInForce } = revision;
  const { name, stack } = service;
  return (
    <li class="service-record">
      <div class="column tight">
        <div>
          <div class="row">
            <h3>Revision {number}</h3>
            {isPresent && <Tag tone="busy">current</Tag>}
            <Status {...standingOf(revision, isPresent ? troubleWith('service', name) : undefined)} />
          </div>
          <p class="soft small">
            <bdi>{storyOf(revision)}</bdi>, <Ago time={createdAt} />
            {deploy > 0 && stack && (
              <>
                , in <a href={to.stack(stack)}>deploy {deploy}</a>
              </>
            )}
          </p>
        </div>
        <Changes {...revision} />
      </div>
      {!isInForce && (
        <ActionButton
          icon={Undo2}
          label={`Return to this one: revision ${number}`}
          action={{ kind: 'roll-back', service: name, revision: number }}
        >
          Return to this one
        </ActionButton>
      )}
    </li>
  );
}

function Changes({ differences, image }: Revision) {
  const [isWhole, setWhole] = useState(false);
  const all = differences ?? [{ key: 'image', old: null, new: image }];
  const shown = isWhole ? all : all.slice(0, DIFFERENCES_MAX);
  return (
    <>
      <Differences differences={shown} />
      {shown.length < all.length && (
        <div>
          <Button look="quiet" onClick={() => setWhole(true)}>
            Show {countText(all.length - shown.length, 'more change')}
          </Button>
        </div>
      )}
    </>
  );
}
