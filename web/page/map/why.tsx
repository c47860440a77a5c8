/**
 * Explains a task's placement: why it is on its node or has none, and why the scheduler rejects each other node. Nodes
 * with the same reasons share one entry (a "verdict").
 */
import './why.css';
import { Check, X } from 'lucide-preact';
import { useState } from 'preact/hooks';
import type { Explanation } from '../../protocol/tasks.js';
import { useAnswer } from '../link/calls.js';
import { NodeLink } from '../nodes/node-link.js';
import { Button } from '../ui/button.js';
import { Answered } from '../ui/states.js';
import { Notice } from '../ui/status.js';
import type { Tone } from '../ui/tone.js';
import { Sentence } from '../ui/text.js';

const VERDICTS_MAX = 6;
const NODES_MAX = 8;

/** `fallback` is the message of the task's own status. It is shown until the managers respond. */
export function Why({ id, known, tone }: { id: string; known: string; tone: Tone }) {
  const answer = useAnswer('task.why', { id });
  const text = answer.data?.summary ?? known;
  return (
    <>
      {text && (
        <Notice tone={tone}>
          <Sentence text={text} />
        </Notice>
      )}
      <Answered answer={answer}>{({ verdicts }) => <Verdicts verdicts={verdicts} />}</Answered>
    </>
  );
}

export function Verdicts({ verdicts }: Pick<Explanation, 'verdicts'>) {
  const [isWhole, setWhole] = useState(false);
  const isCut = verdicts.length > VERDICTS_MAX || verdicts.some(({ nodeIds }) => nodeIds.length > NODES_MAX);
  const first = <T,>(items: T[], most: number): T[] => (isWhole ? items : items.slice(0, most));
  return (
    <div class="why">
      <ul aria-label="Why each node can or cannot run the task">
        {first(verdicts, VERDICTS_MAX).map(({ nodeIds, says, fits }) => (
          <li key={nodeIds[0]} data-tone={fits ? 'good' : 'idle'}>
            {fits ? <Check /> : <X />}
            <div class="why-nodes">
              {first(nodeIds, NODES_MAX).map((id) => (
                <NodeLink key={id} id={id} />
              ))}
              {!isWhole && nodeIds.length > NODES_MAX && (
                <span class="soft">and {nodeIds.length - NODES_MAX} more</span>
              )}
            </div>
            <div class="why-says">
              {says.map((text) => (
                <div key={text}>{text}</div>
              ))}
            </div>
          </li>
        ))}
      </ul>
      {isCut && !isWhole && (
        <Button look="quiet" onClick={() => setWhole(true)}>
          Show all {verdicts.flatMap(({ nodeIds }) => nodeIds).length} nodes
        </Button>
      )}
    </div>
  );
}
