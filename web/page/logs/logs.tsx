import './logs.css';
import { useEffect, useMemo, useState } from 'preact/hooks';
import { positionAt, type LogSource, type LogSubject, type Position } from '../../protocol/logs.js';
import { param, setParams, to } from '../address.js';
import { follow } from '../link/calls.js';
import { nodes, tasks } from '../link/cluster.js';
import { LOST } from '../link/connection.js';
import { TerminalButton } from '../terminal/terminals.js';
import { LinkButton } from '../ui/button.js';
import { Card, View } from '../ui/layout.js';
import { Failed, Loading } from '../ui/states.js';
import { Notice } from '../ui/status.js';
import { Command, Sentence } from '../ui/text.js';
import { Chooser } from './chooser.js';
import { Panel } from './panel.js';
import { Reader, type LogServer } from './reader.js';
import { TaskChoice } from './toolbar.js';

const server: LogServer = {
  page: (request, handlers) =>
    follow('logPage', () => request, {
      ...handlers,
      retries: ({ isPassing, code }) => isPassing || code === 'NOT_FOUND',
    }),
  follow: (request, handlers) => follow('logFollow', request, { ...handlers, retries: () => true }),
};

const NOTICES_MAX = 2;

export function LogsView() {
  const [starts, setStarts] = useState(0);
  const kind = (['task', 'service', 'stack'] as const).find((each) => param(each) !== '');
  if (!kind) return <Chooser />;
  const source = { kind, name: param(kind) };
  const at = positionAt(param('at')) ?? null;
  const restart = (): void => {
    setParams({ at: undefined });
    setStarts(starts + 1);
  };
  return <Log key={JSON.stringify([source, at, starts])} source={source} at={at} onRestart={restart} />;
}

function Log({ source, at, onRestart }: { source: LogSource; at: Position | null; onRestart: () => void }) {
  const reader = useMemo(() => new Reader(server, source), []);
  useEffect(() => reader.start(at), []);
  const subject = reader.subject.value;
  const failure = reader.failure.value;
  return (
    <View
      title={subject?.title ?? source.name}
      trail={trailOf(source, subject)}
      actions={subject && <Actions source={source} subject={subject} />}
    >
      {subject ? (
        <>
          <Notices reader={reader} />
          <Panel reader={reader} title={subject.title} at={at} onRestart={onRestart} />
          <div class="wide-only">
            <Command text={subject.command} />
          </div>
        </>
      ) : (
        <Card>{failure ? <Failed failure={failure} /> : <Loading lines={8} />}</Card>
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
      <TaskChoice source={source} subject={subject} />
      {task && <TerminalButton task={task} />}
      {subject.service && <LinkButton href={to.service(subject.service)}>Service</LinkButton>}
      {source.kind === 'stack' && <LinkButton href={to.stack(source.name)}>Stack</LinkButton>}
      <LinkButton href={to.timeline({ subject: subject.service || source.name })}>Timeline</LinkButton>
    </>
  );
}

function Notices({ reader }: { reader: Reader }) {
  const notices = reader.notices.value;
  const failure = reader.failure.value;
  const nodesUp = notices.length > 0 ? nodes.all().filter(({ isUp }) => isUp).length : undefined;
  const [lastUp, setLastUp] = useState(nodesUp);
  useEffect(() => {
    if (nodesUp !== undefined && lastUp !== undefined && nodesUp > lastUp) reader.followAgain();
    setLastUp(nodesUp);
  }, [nodesUp]);
  // The page's banner reports a lost connection.
  const texts = [
    ...(failure && failure !== LOST ? [`the log cannot be read now: ${failure.message}`] : []),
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
    </Notice>
  );
}
