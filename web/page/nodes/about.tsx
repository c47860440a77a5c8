/**
 * The cards in the web UI's view of a node. They show the node's properties, the requirements that its host does not
 * meet, and its volumes.
 */
import { Wrench } from 'lucide-preact';
import type { NodeDetails } from '../../protocol/nodes.js';
import type { NodeSummary } from '../../protocol/picture.js';
import { urls } from '../router.js';
import { useServerCall, type CallState } from '../link/calls.js';
import { Card, DescriptionList } from '../ui/layout.js';
import { WithResponse } from '../ui/states.js';
import { Tag } from '../ui/status.js';
import { RelativeTime, Sentence } from '../ui/text.js';
import { CopyTag } from '../volumes/copy-tag.js';
import { formatLabels } from './node-text.js';

const renderTags = (texts: readonly string[]) =>
  texts.length > 0 && (
    <span class="row node-tags">
      {texts.map((text) => (
        <Tag key={text}>{text}</Tag>
      ))}
    </span>
  );

export const NodeAboutCard = ({ node, details }: { node: NodeSummary; details: CallState<NodeDetails> }) => (
  <Card title="About">
    <WithResponse response={details} lines={7}>
      {(data) => (
        <DescriptionList
          items={[
            ['Labels', renderTags(formatLabels(node.labels)) || <span class="soft">none</span>],
            ['Engine labels', renderTags(formatLabels(data.engineLabels))],
            ['Tasks may use', renderTags(data.allowed)],
            ['Hostname', data.hostname !== node.name && data.hostname],
            ['Status message', data.message],
            ['Went down', data.downSince && <RelativeTime time={data.downSince} />],
            ['Manager address', data.managerAddress],
            ['swarmd', node.version || <span class="soft">unknown</span>],
            ['Engine', data.engineVersion],
            ['Certificate expires', data.certificateEnd && <RelativeTime time={data.certificateEnd} />],
            ['Joined', <RelativeTime time={data.joinedAt} />],
            ['Id', <code>{node.id}</code>],
          ]}
        />
      )}
    </WithResponse>
  </Card>
);

export function HostIssuesCard({ texts }: { texts: readonly string[] }) {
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

export const NodeVolumesCard = ({ nodeId }: { nodeId: string }) => (
  <Card title="Volumes">
    <WithResponse response={useServerCall('node.volumes', { id: nodeId })} lines={1}>
      {(volumes) =>
        volumes.length === 0 ? (
          <p class="soft">No service keeps data here.</p>
        ) : (
          <ul class="column tight">
            {volumes.map(({ id, copy, services }) => (
              <li key={id} class="node-pair">
                <a class="link name" href={urls.volume(id)}>
                  {id}
                </a>
                {copy.status === 'in use' ? <span class="soft">{services.join(', ')}</span> : <CopyTag {...copy} />}
              </li>
            ))}
          </ul>
        )
      }
    </WithResponse>
  </Card>
);
