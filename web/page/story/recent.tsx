import { History } from 'lucide-preact';
import type { StoryRequest } from '../../protocol/timeline.js';
import { to } from '../address.js';
import { Card } from '../ui/layout.js';
import { Answered, Empty } from '../ui/states.js';
import { Ago } from '../ui/text.js';
import { Row } from './row.js';
import { useStory } from './use-story.js';

interface RecentProps {
  title: string;
  subject?: string;
  kind?: StoryRequest['kind'];
  most?: number;
}

/**
 * A card with the latest timeline events, updated live. Without `subject`, it covers the whole cluster. It loads no
 * charts.
 */
export function RecentCard({ title, subject = '', kind = '', most = 6 }: RecentProps) {
  const story = useStory({ subject, kind, since: '', until: '', most });
  return (
    <Card
      title={title}
      isFlush
      aside={
        <a class="link" href={to.timeline({ subject })}>
          Timeline
        </a>
      }
    >
      <Answered answer={story.isStale ? {} : story} lines={most}>
        {({ happenings }) =>
          happenings.length === 0 ? (
            <Empty icon={History} title="Nothing has happened">
              Events appear here as they happen. Changes are kept for 90 days.
            </Empty>
          ) : (
            <ul class="story">
              {happenings.map((happening) => (
                <Row key={happening.id} happening={happening} time={<Ago time={happening.time} />} />
              ))}
            </ul>
          )
        }
      </Answered>
    </Card>
  );
}
