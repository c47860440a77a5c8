/**
 * The expanded part of a row in the timeline: the event's changed settings, its log lines and its sub-events (`parts`),
 * links to related objects, and the changes that preceded a failure. An event with the tone `bad` is a failure.
 */
import { Boxes, HardDrive, Layers, ScrollText, SearchCode, Server } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { formatRfc3339 } from '../../../lib/clock.js';
import type { TimelineEvent } from '../../protocol/timeline.js';
import type { FailureRelation } from '../../../model/timeline/preceding-changes.js';
import { urls } from '../router.js';
import { useServerCall } from '../link/calls.js';
import { nodes, findServiceByName, services } from '../link/cluster.js';
import { Button, LinkButton } from '../ui/button.js';
import { WithResponse } from '../ui/states.js';
import { Differences } from '../ui/text.js';
import { formatShortDuration } from '../ui/format.js';
import { formatPeriod, formatClockSeconds } from './times.js';
import { EventSummary } from './event-summary.js';

export function EventDetails({ event }: { event: TimelineEvent }) {
  const { time, until, tone, parts, leftOut } = event;
  const [showsEarlierChanges, setShowsEarlierChanges] = useState(false);
  // The event to which "What changed before?" refers. For a deploy, that is its first failed sub-event, since the
  // change that broke the deploy came after the deploy's start.
  const failure = parts.find((part) => part.tone === 'bad') ?? (tone === 'bad' ? event : undefined);
  return (
    <div class="story-details">
      <DifferencesAndLogs event={event} />
      {parts.length > 0 && (
        <ul class="story-parts">
          {parts.map((part) => (
            <SubEvent key={part.id} event={part} time={formatClockSeconds(part.time)} />
          ))}
        </ul>
      )}
      {leftOut > 0 && <p class="soft small">and {leftOut} more</p>}
      <div class="row">
        {failure && (
          <Button
            icon={SearchCode}
            aria-expanded={showsEarlierChanges}
            onClick={() => setShowsEarlierChanges(!showsEarlierChanges)}
          >
            What changed before?
          </Button>
        )}
        <RelatedLinks event={event} />
        <span class="push soft small">{formatPeriod(time, until)}</span>
      </div>
      {showsEarlierChanges && failure && <EarlierChanges failure={failure} />}
    </div>
  );
}

const DifferencesAndLogs = ({ event: { differences, logLines } }: { event: TimelineEvent }) => (
  <>
    {differences.length > 0 && <Differences differences={differences} />}
    {logLines.length > 0 && (
      <div class="story-lines" role="group" aria-label="Its last lines" tabIndex={0}>
        <pre class="output">{logLines.join('\n')}</pre>
      </div>
    )}
  </>
);

const SubEvent = ({ event, time, isBrief = false }: { event: TimelineEvent; time: string; isBrief?: boolean }) => (
  <li>
    <div class="story-line">
      <EventSummary event={event} hasNote={isBrief} />
      <span class="story-time">{time}</span>
    </div>
    {!isBrief && <DifferencesAndLogs event={event} />}
  </li>
);

/** Links only to objects that still exist. Logs are always linked, since they outlive their service. */
function RelatedLinks({ event: { service, stack, node, volume, time, until, parts } }: { event: TimelineEvent }) {
  const hasService = findServiceByName(service) !== undefined;
  const hasStack = stack !== '' && services.list().some((candidate) => candidate.stack === stack);
  const logs = service !== '' ? { service } : stack !== '' ? { stack } : undefined;
  const objects = [
    hasService && ([Boxes, 'Service', service, urls.service] as const),
    hasStack && service === '' && ([Layers, 'Stack', stack, urls.stack] as const),
    volume !== '' && ([HardDrive, 'Volume', volume, urls.volume] as const),
    nodes.list().some(({ name }) => name === node) && ([Server, 'Node', node, urls.node] as const),
  ].filter((object) => object !== false);
  return (
    <>
      {logs && (
        <LinkButton icon={ScrollText} href={urls.logs({ ...logs, at: formatRfc3339(parts.length > 0 ? time : until) })}>
          Logs at that time
        </LinkButton>
      )}
      {objects.map(([icon, kind, name, buildUrl]) => (
        <LinkButton key={kind} variant="quiet" icon={icon} label={`${kind} ${name}`} href={buildUrl(name)}>
          {name}
        </LinkButton>
      ))}
    </>
  );
}

const HEADINGS_BY_RELATION: Record<FailureRelation, string> = {
  service: 'The service',
  payload: 'Its secrets and configs',
  dependency: 'What it depends on',
  node: 'Its node',
  stack: 'Its stack',
  other: 'Elsewhere in the cluster',
};

function EarlierChanges({ failure: { id, time, service, stack, node } }: { failure: TimelineEvent }) {
  const response = useServerCall('timeline.before', { id, time, service, stack, node });
  return (
    <div class="story-before" role="group" aria-label="What changed before">
      <WithResponse response={response}>
        {(precedingChanges) =>
          precedingChanges.length === 0 ? (
            <p class="soft">Nothing was changed in the 6 hours before.</p>
          ) : (
            [...Map.groupBy(precedingChanges, ({ relation }) => relation)].map(([relation, changes]) => (
              <div key={relation}>
                <strong class="story-relation">{HEADINGS_BY_RELATION[relation]}</strong>
                <ul class="story-parts">
                  {changes.map(({ change }) => (
                    <SubEvent
                      key={change.id}
                      event={change}
                      isBrief={relation === 'stack' || relation === 'other'}
                      time={`${formatShortDuration(Math.max(0, time - change.time))} before`}
                    />
                  ))}
                </ul>
              </div>
            ))
          )
        }
      </WithResponse>
    </div>
  );
}
