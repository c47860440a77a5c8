import { History } from 'lucide-preact';
import type { TimelineEventsRequest } from '../../protocol/timeline.js';
import { urls } from '../router.js';
import { Card } from '../ui/layout.js';
import { WithResponse, EmptyState } from '../ui/states.js';
import { RelativeTime } from '../ui/text.js';
import { EventRow } from './row.js';
import { useTimeline } from './use-timeline.js';

interface RecentEventsProps {
  title: string;
  subject?: string;
  kind?: TimelineEventsRequest['kind'];
  maxEvents?: number;
}

/**
 * A card with the latest events of the cluster's history (the timeline), updated live. `subject` is the name of a
 * service, stack or node. Without a subject, the card covers the whole cluster. It loads no charts. After the props
 * change, `isStale` is set until the new events arrive.
 */
export function RecentEventsCard({ title, subject = '', kind = '', maxEvents = 6 }: RecentEventsProps) {
  const timeline = useTimeline({ subject, kind, since: '', until: '', most: maxEvents });
  return (
    <Card
      title={title}
      isFlush
      aside={
        <a class="link" href={urls.timeline({ subject })}>
          Timeline
        </a>
      }
    >
      <WithResponse response={timeline.isStale ? {} : timeline} lines={maxEvents}>
        {({ events }) =>
          events.length === 0 ? (
            <EmptyState icon={History} title="Nothing has happened">
              Events appear here as they happen. Changes are kept for 90 days.
            </EmptyState>
          ) : (
            <ul class="story">
              {events.map((event) => (
                <EventRow key={event.id} event={event} time={<RelativeTime time={event.time} />} />
              ))}
            </ul>
          )
        }
      </WithResponse>
    </Card>
  );
}
