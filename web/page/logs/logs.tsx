/** The Logs view. It shows and searches the merged log of the task, service or stack that the URL selects. */
import './logs.css';
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import type { Millis } from '../../../lib/clock.js';
import type { LogSource, LogSubject } from '../../protocol/logs.js';
import { param, setParams, to } from '../address.js';
import { follow } from '../link/calls.js';
import { nodes, tasks } from '../link/cluster.js';
import { LOST } from '../link/connection.js';
import { clock, serverTime } from '../link/time.js';
import { TerminalButton } from '../terminal/terminals.js';
import { Button, LinkButton } from '../ui/button.js';
import { Card, View } from '../ui/layout.js';
import { Failed } from '../ui/states.js';
import { Notice, Tag } from '../ui/status.js';
import { Command, Sentence } from '../ui/text.js';
import { isOn, written } from './choices.js';
import { Chooser } from './chooser.js';
import { Panel } from './panel.js';
import { askedBy } from './query.js';
import { Reader, type LogServer } from './reader.js';
import { RequestsChoice, TaskChoice } from './toolbar.js';

const server: LogServer = {
  page: (request, handlers) =>
    follow('logPage', () => request, {
      ...handlers,
      retries: ({ isPassing, code }) => isPassing || code === 'NOT_FOUND',
    }),
  follow: (request, handlers) => follow('logFollow', request, { ...handlers, retries: () => true }),
};

const NOTICES_MAX = 2;

/** Each search makes all nodes read their logs, so it starts only when the user stops typing. */
const TYPING_PAUSE: Millis = 400;

export function LogsView() {
  const kind = (['task', 'service', 'stack'] as const).find((each) => param(each) !== '');
  if (!kind) return <Chooser />;
  const source = { kind, name: param(kind) };
  return <Log key={JSON.stringify(source)} source={source} />;
}

function Log({ source }: { source: LogSource }) {
  const [starts, setStarts] = useState(0);
  const wanted = written();
  const [text, setText] = useState(wanted.text);
  useEffect(() => clock.after(TYPING_PAUSE, () => setText(wanted.text)), [wanted.text]);
  // An empty search text applies without the debounce, so a link from a match to its context sends only one request.
  const chosen = { ...wanted, text: wanted.text && text };
  const key = JSON.stringify([chosen, starts]);
  const { reader, at, problem } = useMemo(() => {
    const asked = askedBy(source, chosen, serverTime());
    return { ...asked, reader: new Reader(server, asked.query) };
  }, [key]);
  useEffect(() => reader.start(at), [reader]);
  const lastSubject = useRef<LogSubject | undefined>(undefined);
  const subject = (lastSubject.current = reader.subject.value ?? lastSubject.current);
  const failure = reader.failure.value;
  const readAgain = (): void => {
    setText(wanted.text);
    setStarts(starts + 1);
  };
  const restart = (): void => {
    setParams({ at: undefined });
    readAgain();
  };
  return (
    <View
      title={subject?.title ?? source.name}
      trail={trailOf(source, subject)}
      status={subject?.isRemoved && <Tag>Removed</Tag>}
      actions={subject && <Actions source={source} subject={subject} />}
    >
      {failure?.code === 'NOT_FOUND' && !subject ? (
        <Card>
          <Failed failure={failure} />
        </Card>
      ) : (
        <>
          {problem && <Notice tone="warn">{problem}. The time range in the URL is ignored.</Notice>}
          <Notices key={key} reader={reader} onRetry={readAgain} />
          <Panel
            reader={reader}
            readerKey={key}
            at={at}
            isBehind={chosen.text !== wanted.text}
            onSearch={readAgain}
            onRestart={restart}
          />
          {subject && (
            <div class="wide-only">
              <Command text={subject.command} />
            </div>
          )}
        </>
      )}
    </View>
  );
}

function trailOf({ kind }: LogSource, subject: LogSubject | undefined): [string, string][] {
  const { stack = '', service = '' } = subject ?? {};
  const trail: [string, string][] = [['Logs', to.logs({})]];
  if (stack && kind !== 'stack') trail.push([stack, to.logs({ stack })]);
  if (service && kind === 'task') trail.push([service, to.logs({ service })]);
  return trail;
}

function Actions({ source, subject }: { source: LogSource; subject: LogSubject }) {
  const task = source.kind === 'task' ? tasks.get(source.name) : undefined;
  return (
    <>
      {(subject.requests !== 'none' || isOn('requests')) && <RequestsChoice />}
      <TaskChoice source={source} subject={subject} />
      {task && <TerminalButton task={task} />}
      {subject.service && !subject.isRemoved && <LinkButton href={to.service(subject.service)}>Service</LinkButton>}
      {source.kind === 'stack' && !subject.isRemoved && <LinkButton href={to.stack(source.name)}>Stack</LinkButton>}
      <LinkButton href={to.timeline({ subject: subject.service || source.name })}>Timeline</LinkButton>
    </>
  );
}

/** Shows why lines are missing. Reloads the log automatically when a node comes back up. */
function Notices({ reader, onRetry }: { reader: Reader; onRetry: () => void }) {
  const notices = reader.notices.value;
  const failure = reader.failure.value;
  const nodesUp = notices.length > 0 ? nodes.all().filter(({ isUp }) => isUp).length : undefined;
  const [lastUp, setLastUp] = useState(nodesUp);
  useEffect(() => {
    if (nodesUp !== undefined && lastUp !== undefined && nodesUp > lastUp && !reader.isPaused.peek()) onRetry();
    setLastUp(nodesUp);
  }, [nodesUp]);
  // A lost connection is left out here, since the global banner reports it.
  const texts = [
    ...(failure && failure !== LOST && reader.subject.value ? [`the log cannot be read now: ${failure.message}`] : []),
    ...notices,
  ];
  if (texts.length === 0) return null;
  const paragraphs = texts.map((text) => (
    <p key={text}>
      <Sentence text={text} />
    </p>
  ));
  return (
    <Notice tone="warn">
      {paragraphs.slice(0, NOTICES_MAX)}
      {texts.length > NOTICES_MAX && (
        <details>
          <summary>{texts.length - NOTICES_MAX} more</summary>
          {paragraphs.slice(NOTICES_MAX)}
        </details>
      )}
      {notices.length > 0 && (
        <div class="logs-again">
          <Button onClick={onRetry}>Try again</Button>
        </div>
      )}
    </Notice>
  );
}
