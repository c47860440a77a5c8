/**
 * The expanded part of a timeline row: the event's differences, log lines and sub-events, links to related objects, and
 * the changes that preceded a failure.
 */
import { Boxes, HardDrive, Layers, ScrollText, SearchCode, Server } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { rfc3339 } from '../../../lib/clock.js';
import { groupBy } from '../../../lib/group-by.js';
import type { Happening, Relation } from '../../protocol/timeline.js';
import { to } from '../address.js';
import { useAnswer } from '../link/calls.js';
import { nodes, serviceNamed, services } from '../link/cluster.js';
import { Button, LinkButton } from '../ui/button.js';
import { Answered } from '../ui/states.js';
import { Differences } from '../ui/text.js';
import { spanText } from '../ui/words.js';
import { periodText, secondText } from './times.js';
import { Told } from './told.js';

export function Details({ happening }: { happening: Happening }) {
  const { time, until, tone, parts, leftOut } = happening;
  const [isAsking, setAsking] = useState(false);
  // For a deploy, use its first failed sub-event, since the change that broke the deploy came after its start.
  const failure = parts.find((part) => part.tone === 'bad') ?? (tone === 'bad' ? happening : undefined);
  return (
    <div class="story-details">
      <Evidence happening={happening} />
      {parts.length > 0 && (
        <ul class="story-parts">
          {parts.map((part) => (
            <Part key={part.id} happening={part} time={secondText(part.time)} />
          ))}
        </ul>
      )}
      {leftOut > 0 && <p class="soft small">and {leftOut} more</p>}
      <div class="row">
        {failure && (
          <Button icon={SearchCode} aria-expanded={isAsking} onClick={() => setAsking(!isAsking)}>
            What changed before?
          </Button>
        )}
        <Links happening={happening} />
        <span class="push soft small">{periodText(time, until)}</span>
      </div>
      {isAsking && failure && <Before failure={failure} />}
    </div>
  );
}

const Evidence = ({ happening: { differences, logLines } }: { happening: Happening }) => (
  <>
    {differences.length > 0 && <Differences differences={differences} />}
    {logLines.length > 0 && (
      <div class="story-lines" role="group" aria-label="Its last lines" tabIndex={0}>
        <pre class="output">{logLines.join('\n')}</pre>
      </div>
    )}
  </>
);

const Part = ({ happening, time, isBrief = false }: { happening: Happening; time: string; isBrief?: boolean }) => (
  <li>
    <div class="story-line">
      <Told happening={happening} hasNote={isBrief} />
      <span class="story-time">{time}</span>
    </div>
    {!isBrief && <Evidence happening={happening} />}
  </li>
);

/** Links only to objects that still exist. Logs are always linked, since they outlive their service. */
function Links({ happening: { service, stack, node, volume, time, until, parts } }: { happening: Happening }) {
  const hasService = serviceNamed(service) !== undefined;
  const hasStack = stack !== '' && services.all().some((each) => each.stack === stack);
  const logs = service !== '' ? { service } : stack !== '' ? { stack } : undefined;
  const objects = [
    hasService && ([Boxes, 'Service', service, to.service] as const),
    hasStack && service === '' && ([Layers, 'Stack', stack, to.stack] as const),
    volume !== '' && ([HardDrive, 'Volume', volume, to.volume] as const),
    nodes.all().some(({ name }) => name === node) && ([Server, 'Node', node, to.node] as const),
  ].filter((object) => object !== false);
  return (
    <>
      {logs && (
        <LinkButton icon={ScrollText} href={to.logs({ ...logs, at: rfc3339(parts.length > 0 ? time : until) })}>
          Logs at that time
        </LinkButton>
      )}
      {objects.map(([icon, kind, name, address]) => (
        <LinkButton key={kind} look="quiet" icon={icon} label={`${kind} ${name}`} href={address(name)}>
          {name}
        </LinkButton>
      ))}
    </>
  );
}

const HEADINGS: Record<Relation, string> = {
  service: 'The service',
  payload: 'Its secrets and configs',
  dependency: 'What it depends on',
  node: 'Its node',
  stack: 'Its stack',
  other: 'Elsewhere in the cluster',
};

function Before({ failure: { id, time, service, stack, node } }: { failure: Happening }) {
  const answer = useAnswer('timeline.before', { id, time, service, stack, node });
  return (
    <div class="story-before" role="group" aria-label="What changed before">
      <Answered answer={answer}>
        {(suspects) =>
          suspects.length === 0 ? (
            <p class="soft">Nothing was changed in the 6 hours before.</p>
          ) : (
            [...groupBy(suspects, ({ relation }) => relation)].map(([relation, changes]) => (
              <div key={relation}>
                <strong class="story-relation">{HEADINGS[relation]}</strong>
                <ul class="story-parts">
                  {changes.map(({ change }) => (
                    <Part
                      key={change.id}
                      happening={change}
                      isBrief={relation === 'stack' || relation === 'other'}
                      time={`${spanText(Math.max(0, time - change.time))} before`}
                    />
                  ))}
                </ul>
              </div>
            ))
          )
        }
      </Answered>
    </div>
  );
}
