/** The timeline's event list, grouped by day, the newest first. */
import { useComputed } from '@preact/signals';
import { History } from 'lucide-preact';
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import { DAY } from '../../../lib/clock.js';
import { groupBy } from '../../../lib/group-by.js';
import type { Happening, Kind } from '../../protocol/timeline.js';
import { addressWith } from '../address.js';
import type { Axis } from '../charts/axis.js';
import { rangeOf } from '../charts/period.js';
import { now } from '../link/time.js';
import { Row } from '../story/row.js';
import { dayText, periodText, secondText } from '../story/times.js';
import type { Story } from '../story/use-story.js';
import { Button, LinkButton } from '../ui/button.js';
import { Empty } from '../ui/states.js';
import type { Attention } from './attention.js';

const PAGE = 50;

interface DaysProps {
  story: Story;
  axis: Axis;
  subject: string;
  kind: Kind | '';
  attention: Attention;
}

export function Days({ story: { happenings, cutAt }, axis, subject, kind, attention }: DaysProps) {
  const { period } = axis;
  const [pages, setPages] = useState(1);
  const element = useRef<HTMLDivElement>(null);
  const wanted = attention.wanted.value;
  useEffect(() => {
    if (wanted === undefined) return;
    const row = element.current?.querySelector(`[data-id="${CSS.escape(wanted)}"]`);
    row?.scrollIntoView({ block: 'center' });
    row?.querySelector('button')?.focus({ preventScroll: true });
    attention.wanted.value = undefined;
  }, [wanted]);

  const within = happenings.filter(({ until }) => until >= period.from);
  if (within.length === 0) return <Nothing axis={axis} subject={subject} kind={kind} />;
  // An expanded row stays visible when newer rows push it past the last page.
  const shown = within.filter(({ id }, index) => index < pages * PAGE || attention.open.value.has(id));
  const rest = within.length - shown.length;
  return (
    <div ref={element}>
      {[...groupBy(shown, ({ time }) => new Date(time).setHours(0, 0, 0, 0))].map(([day, members]) => (
        <section key={day} class="timeline-day">
          <h2>{headingOf(day)}</h2>
          <ul class="story">
            {members.map((happening) => (
              <Watched key={happening.id} happening={happening} attention={attention} />
            ))}
          </ul>
        </section>
      ))}
      {rest > 0 && (
        <div class="timeline-more">
          <Button look="quiet" onClick={() => setPages(pages + 1)}>
            {rest > PAGE ? `Show ${PAGE} more of ${rest}` : `Show ${rest} more`}
          </Button>
        </div>
      )}
      {cutAt !== null && cutAt > period.from && (
        <div class="timeline-more row soft small">
          This range has too many entries, so some before {periodText(cutAt, cutAt)} are left out.
          <LinkButton href={addressWith(rangeOf({ from: period.from, to: cutAt }, Infinity))}>
            Show that time
          </LinkButton>
        </div>
      )}
    </div>
  );
}

function headingOf(day: number): string {
  const near = ['Today', 'Yesterday'][Math.round((new Date(now.peek()).setHours(0, 0, 0, 0) - day) / DAY)];
  return near ? `${near} · ${dayText(day)}` : dayText(day);
}

/** Re-renders only when this row's own event, expansion or hover state changes. */
function Watched({ happening, attention }: { happening: Happening; attention: Attention }) {
  const { id, time } = happening;
  const isOpen = useComputed(() => attention.open.value.has(id)).value;
  const isPointed = useComputed(() => attention.pointed.value.includes(id)).value;
  const setOpen = (is: boolean): void => attention.setOpen(id, is);
  const point = (is: boolean): void => void (attention.pointed.value = is ? [id] : []);
  return useMemo(
    () => <Row happening={happening} time={secondText(time)} control={{ isOpen, setOpen, isPointed, point }} />,
    [happening, isOpen, isPointed],
  );
}

const Nothing = ({ axis: { range }, subject, kind }: Pick<DaysProps, 'axis' | 'subject' | 'kind'>) => (
  <Empty
    icon={History}
    title={`Nothing ${kind && 'of this kind '}has happened${subject && ` to ${subject}`} in this time`}
  >
    <p>Changes are kept for 90 days, and failures for 14.</p>
    <div class="row">
      {range.since !== '90d' && <LinkButton href={addressWith({ since: '90d', until: '' })}>Show 90 days</LinkButton>}
      {(subject || kind) && <LinkButton href={addressWith({ subject: '', kind: '' })}>Remove the filters</LinkButton>}
    </div>
  </Empty>
);
