/**
 * The cards of a node's view that show its properties, the requirements that its host does not meet, and its volumes.
 */
import { Wrench } from 'lucide-preact';
import type { NodeDetails, NodeVolume } from '../../protocol/nodes.js';
import type { NodeSummary } from '../../protocol/picture.js';
import { to } from '../address.js';
import { useAnswer, type CallState } from '../link/calls.js';
import { Card, Facts } from '../ui/layout.js';
import { Answered } from '../ui/states.js';
import { Tag } from '../ui/status.js';
import type { Standing } from '../ui/tone.js';
import { Ago, Sentence } from '../ui/text.js';
import { labelsOf } from './words.js';

const tags = (texts: readonly string[]) =>
  texts.length > 0 && (
    <span class="row node-tags">
      {texts.map((text) => (
        <Tag key={text}>{text}</Tag>
      ))}
    </span>
  );

export const About = ({ node, details }: { node: NodeSummary; details: CallState<NodeDetails> }) => (
  <Card title="About">
    <Answered answer={details} lines={7}>
      {(known) => (
        <Facts
          facts={[
            ['Labels', tags(labelsOf(node.labels)) || <span class="soft">none</span>],
            ['Engine labels', tags(labelsOf(known.engineLabels))],
            ['Tasks may use', tags(known.allowed)],
            ['Hostname', known.hostname !== node.name && known.hostname],
            ['Status message', known.message],
            ['Went down', known.downSince && <Ago time={known.downSince} />],
            ['Manager address', known.managerAddress],
            ['swarmd', node.version || <span class="soft">unknown (old version)</span>],
            ['Engine', known.engineVersion],
            ['Certificate expires', known.certificateEnd && <Ago time={known.certificateEnd} />],
            ['Joined', <Ago time={known.joinedAt} />],
            ['Id', <code>{node.id}</code>],
          ]}
        />
      )}
    </Answered>
  </Card>
);

export function Shortcomings({ texts }: { texts: readonly string[] }) {
  if (texts.length === 0) return null;
  return (
    <Card title="Host issues">
      <ul class="node-shortcomings">
        {texts.map((text) => (
          <li key={text}>
            <Wrench class="soft" />
            <span>
              <Sentence text={text} />
            </span>
          </li>
        ))}
        <li class="soft small">
          <span>
            <code class="inline">swarm check</code> on that host checks again.
          </span>
        </li>
      </ul>
    </Card>
  );
}

/** The authoritative ("true") copy of a volume gets no tag. Only other copies do. */
const COPIES: Record<NodeVolume['copy'], Standing | undefined> = {
  true: undefined,
  stale: { tone: 'idle', word: 'Stale copy' },
  copied: { tone: 'idle', word: 'Copied here' },
  split: { tone: 'warn', word: 'Split copy' },
};

export const Volumes = ({ nodeId }: { nodeId: string }) => (
  <Card title="Volumes">
    <Answered answer={useAnswer('node.volumes', { id: nodeId })} lines={1}>
      {(volumes) =>
        volumes.length === 0 ? (
          <p class="soft">No service keeps data here.</p>
        ) : (
          <ul class="column tight">
            {volumes.map(({ id, copy, services }) => {
              const standing = COPIES[copy];
              return (
                <li key={id} class="node-pair">
                  <a class="link name" href={to.volume(id)}>
                    {id}
                  </a>
                  {standing ? (
                    <Tag tone={standing.tone}>{standing.word}</Tag>
                  ) : (
                    <span class="soft">{services.join(', ')}</span>
                  )}
                </li>
              );
            })}
          </ul>
        )
      }
    </Answered>
  </Card>
);
