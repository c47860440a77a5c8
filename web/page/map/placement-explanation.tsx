/**
 * Explains a task's placement: why it is on its node or has none, and why the scheduler rejects each other node. The
 * scheduler gives one "verdict" for each group of nodes with the same reasons: `says` lists the reasons, and `fits`
 * tells whether these nodes could run the task.
 */
import './why.css';
import { Check, X } from 'lucide-preact';
import { useState } from 'preact/hooks';
import type { TaskPlacementReport } from '../../protocol/tasks.js';
import { AdviceText } from '../actions/advice.js';
import { useServerCall } from '../link/calls.js';
import { NodeLink } from '../nodes/node-link.js';
import { Button } from '../ui/button.js';
import { WithResponse } from '../ui/states.js';
import { Notice } from '../ui/status.js';
import type { StatusTone } from '../ui/tone.js';

const VERDICTS_MAX = 6;
const NODES_MAX = 8;

/** `fallback` is the message of the task's own status. It is shown until the managers respond. */
export function PlacementExplanation({ id, fallback, tone }: { id: string; fallback: string; tone: StatusTone }) {
  const response = useServerCall('task.why', { id });
  const text = response.data?.summary ?? fallback;
  return (
    <>
      {text && (
        <Notice tone={tone}>
          <AdviceText text={text} />
        </Notice>
      )}
      <WithResponse response={response}>{({ verdicts }) => <NodeVerdictList verdicts={verdicts} />}</WithResponse>
    </>
  );
}

export function NodeVerdictList({ verdicts }: Pick<TaskPlacementReport, 'verdicts'>) {
  const [isExpanded, setExpanded] = useState(false);
  const isTruncated = verdicts.length > VERDICTS_MAX || verdicts.some(({ nodeIds }) => nodeIds.length > NODES_MAX);
  const truncate = <T,>(items: T[], max: number): T[] => (isExpanded ? items : items.slice(0, max));
  return (
    <div class="why">
      <ul aria-label="Why each node can or cannot run the task">
        {truncate(verdicts, VERDICTS_MAX).map(({ nodeIds, says, fits }) => (
          <li key={nodeIds[0]} data-tone={fits ? 'good' : 'idle'}>
            {fits ? <Check /> : <X />}
            <div class="why-nodes">
              {truncate(nodeIds, NODES_MAX).map((id) => (
                <NodeLink key={id} id={id} />
              ))}
              {!isExpanded && nodeIds.length > NODES_MAX && (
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
      {isTruncated && !isExpanded && (
        <Button variant="quiet" onClick={() => setExpanded(true)}>
          Show all {verdicts.flatMap(({ nodeIds }) => nodeIds).length} nodes
        </Button>
      )}
    </div>
  );
}
