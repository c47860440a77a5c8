/**
 * The Logs view. It shows and searches the merged log of the task, service or stack that the URL selects (the
 * `source`). The server describes that source in a `LogSubject`: its title, its service and stack, and whether it has
 * an HTTP request log. A `LogViewReader` loads and follows the lines. `at` is a time to which the view jumps.
 */
import './logs.css';
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import type { Millis } from '../../../lib/clock.js';
import type { LogSource, LogSubject } from '../../protocol/logs.js';
import { getQueryParam, setQueryParams, urls } from '../router.js';
import { followCall } from '../link/calls.js';
import { nodes, tasks } from '../link/cluster.js';
import { CONNECTION_LOST } from '../link/connection.js';
import { clock, getServerTime } from '../link/time.js';
import { TerminalButton } from '../terminal/terminals.js';
import { Button, LinkButton } from '../ui/button.js';
import { Card, View } from '../ui/layout.js';
import { ErrorState } from '../ui/states.js';
import { Notice, Tag } from '../ui/status.js';
import { CopyableCommand, Sentence } from '../ui/text.js';
import { isToggleOn, readLogInput } from './url-options.js';
import { LogSourcePicker } from './source-picker.js';
import { LogPanel } from './panel.js';
import { parseLogInput } from './query.js';
import { LogViewReader, type LogServer } from './reader.js';
import { LogTypeControl, SourceSelect } from './toolbar.js';

/** Transient failures (`isPassing`) are retried. So is NOT_FOUND, since the service may still be created. */
const server: LogServer = {
  page: (request, handlers) =>
    followCall('logPage', () => request, {
      ...handlers,
      retries: ({ isPassing, code }) => isPassing || code === 'NOT_FOUND',
    }),
  follow: (request, handlers) => followCall('logFollow', request, { ...handlers, retries: () => true }),
};

const NOTICES_MAX = 2;

/** Each search makes all nodes read their logs, so it starts only when the user stops typing. */
const SEARCH_DEBOUNCE_MS: Millis = 400;

export function LogsView() {
  const kind = (['task', 'service', 'stack'] as const).find((candidate) => getQueryParam(candidate) !== '');
  if (!kind) return <LogSourcePicker />;
  const source = { kind, name: getQueryParam(kind) };
  return <SourceLog key={JSON.stringify(source)} source={source} />;
}

function SourceLog({ source }: { source: LogSource }) {
  const [reloadCount, setReloadCount] = useState(0);
  const input = readLogInput();
  const [debouncedText, setDebouncedText] = useState(input.text);
  useEffect(() => clock.after(SEARCH_DEBOUNCE_MS, () => setDebouncedText(input.text)), [input.text]);
  // An empty search text applies without the debounce, so a link from a match to its context sends only one request.
  const debouncedInput = { ...input, text: input.text && debouncedText };
  const key = JSON.stringify([debouncedInput, reloadCount]);
  const {
    reader: logReader,
    at,
    problem,
  } = useMemo(() => {
    const parsed = parseLogInput(source, debouncedInput, getServerTime());
    return { ...parsed, reader: new LogViewReader(server, parsed.query) };
  }, [key]);
  useEffect(() => logReader.start(at), [logReader]);
  const lastSubject = useRef<LogSubject | undefined>(undefined);
  const subject = (lastSubject.current = logReader.subject.value ?? lastSubject.current);
  const failure = logReader.failure.value;
  const reload = (): void => {
    setDebouncedText(input.text);
    setReloadCount(reloadCount + 1);
  };
  const jumpToLatest = (): void => {
    setQueryParams({ at: undefined });
    reload();
  };
  return (
    <View
      title={subject?.title ?? source.name}
      breadcrumbs={buildBreadcrumbs(source, subject)}
      status={subject?.isRemoved && <Tag>Removed</Tag>}
      actions={subject && <Actions source={source} subject={subject} />}
    >
      {failure?.code === 'NOT_FOUND' && !subject ? (
        <Card>
          <ErrorState failure={failure} />
        </Card>
      ) : (
        <>
          {problem && <Notice tone="warn">{problem}. The time range in the URL is ignored.</Notice>}
          <Notices key={key} reader={logReader} onRetry={reload} />
          <LogPanel
            reader={logReader}
            readerKey={key}
            at={at}
            isSearchPending={debouncedInput.text !== input.text}
            onSearch={reload}
            onRestart={jumpToLatest}
          />
          {subject && (
            <div class="wide-only">
              <CopyableCommand text={subject.command} />
            </div>
          )}
        </>
      )}
    </View>
  );
}

function buildBreadcrumbs({ kind }: LogSource, subject: LogSubject | undefined): [string, string][] {
  const { stack = '', service = '' } = subject ?? {};
  const breadcrumbs: [string, string][] = [['Logs', urls.logs({})]];
  if (stack && kind !== 'stack') breadcrumbs.push([stack, urls.logs({ stack })]);
  if (service && kind === 'task') breadcrumbs.push([service, urls.logs({ service })]);
  return breadcrumbs;
}

function Actions({ source, subject }: { source: LogSource; subject: LogSubject }) {
  const task = source.kind === 'task' ? tasks.get(source.name) : undefined;
  return (
    <>
      {(subject.requests !== 'none' || isToggleOn('requests')) && <LogTypeControl />}
      <SourceSelect source={source} subject={subject} />
      {task && <TerminalButton task={task} />}
      {subject.service && !subject.isRemoved && <LinkButton href={urls.service(subject.service)}>Service</LinkButton>}
      {source.kind === 'stack' && !subject.isRemoved && <LinkButton href={urls.stack(source.name)}>Stack</LinkButton>}
      <LinkButton href={urls.timeline({ subject: subject.service || source.name })}>Timeline</LinkButton>
    </>
  );
}

/** Shows why lines are missing. Reloads the log automatically when a node comes back up. */
function Notices({ reader, onRetry }: { reader: LogViewReader; onRetry: () => void }) {
  const notices = reader.notices.value;
  const failure = reader.failure.value;
  const nodesUp = notices.length > 0 ? nodes.list().filter(({ isUp }) => isUp).length : undefined;
  const [lastNodesUp, setLastNodesUp] = useState(nodesUp);
  useEffect(() => {
    if (nodesUp !== undefined && lastNodesUp !== undefined && nodesUp > lastNodesUp && !reader.isPaused.peek())
      onRetry();
    setLastNodesUp(nodesUp);
  }, [nodesUp]);
  // A lost connection is left out here, since the global banner reports it.
  const texts = [
    ...(failure && failure !== CONNECTION_LOST && reader.subject.value
      ? [`the log cannot be read now: ${failure.message}`]
      : []),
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
