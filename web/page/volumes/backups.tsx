/**
 * The backups section of a volume's view. The list of stored backups is loaded only on request, since a node must start
 * restic to read it. A backup is "suspect" if it was empty or had shrunk, and so does not count as good.
 */
import { Archive, List } from 'lucide-preact';
import { useState } from 'preact/hooks';
import type { Backup, Span, VolumeDetail } from '../../protocol/volumes.js';
import { useAnswer } from '../link/calls.js';
import { Button } from '../ui/button.js';
import { Card, Facts } from '../ui/layout.js';
import { Answered, Empty } from '../ui/states.js';
import { Notice, Status } from '../ui/status.js';
import { Table, type Column } from '../ui/table.js';
import { Ago, Command, Moment, Sentence } from '../ui/text.js';
import { bytesText } from '../ui/words.js';
import { Tested } from './operations.js';

const METHODS = {
  unset: '',
  stop: 'Files are copied, then the tasks stop briefly for a second pass.',
  dump: 'The output of a command is stored.',
  live: 'The files are read while they change.',
  postgres: 'A PostgreSQL base backup, with WAL archiving.',
};

export function Backups({ volume }: { volume: VolumeDetail }) {
  const { id, policy, lastBackupAt, lastBackupBytes, suspectBackup, checkedAt, tests, log } = volume;
  const [isListed, setListed] = useState(false);
  if (!policy && lastBackupAt === '') return <Unprotected />;
  const last = (
    <>
      <Ago time={lastBackupAt} />, {bytesText(lastBackupBytes)}
    </>
  );
  const suspect = suspectBackup && (
    <>
      <Ago time={suspectBackup.at} />, only {bytesText(suspectBackup.bytes)}
    </>
  );
  const lister = policy && !isListed && (
    <Button icon={List} onClick={() => setListed(true)}>
      List the backups
    </Button>
  );
  return (
    <div class="column">
      <Card title="Backups" aside={lister}>
        <Facts
          facts={[
            ['Last good', lastBackupAt ? last : 'None yet'],
            ['Suspect', suspect],
            ['Restorable', log && (log.span ? <Moments {...log.span} /> : 'Not until the next base backup')],
            ['Lag', log?.span && <Lag stored={log.span.until} received={log.receivedUntil} />],
            ['Next', policy?.nextAt && <Ago time={policy.nextAt} />],
            ['Schedule', !policy ? 'Off' : policy.schedule ? <code>{policy.schedule}</code> : 'On request'],
            ['Target', policy?.target],
            ['Method', policy && METHODS[policy.method]],
            ['Retention', policy?.keep],
            ['Checked', checkedAt && <Ago time={checkedAt} />],
            ['Restore tested', <Tested key="tested" {...volume} />],
            ['Test schedule', tests && <code>{tests.schedule}</code>],
            ['Next test', tests && (tests.nextAt ? <Ago time={tests.nextAt} /> : 'After the first backup')],
          ]}
        />
      </Card>
      {isListed && <Stored key={suspectBackup?.at ?? lastBackupAt} id={id} />}
    </div>
  );
}

const Moments = ({ from, until }: Span) => (
  <span>
    Any moment from <Moment time={from} /> to <Moment time={until} />
  </span>
);

/** Shows how much of PostgreSQL's write-ahead log is stored in the backup target, and how much the WAL receiver has. */
const Lag = ({ stored, received }: { stored: string; received: string }) => (
  <>
    The target has everything up to <Ago time={stored} />
    {received > stored && (
      <>
        , and the receiver up to <Ago time={received} />
      </>
    )}
  </>
);

const COLUMNS: Column<Backup>[] = [
  {
    header: 'Snapshot',
    cell: ({ id, suspect }) => (
      <span class="row">
        <code>{id.slice(0, 8)}</code>
        {suspect && <Status tone="warn" word="Suspect" />}
      </span>
    ),
  },
  { header: 'Created', cell: ({ time }) => <Ago time={time} /> },
  { header: 'Kind', class: 'soft wide-only', cell: ({ kind }) => kind },
  { header: 'Node', class: 'soft', cell: ({ node }) => node },
  { header: 'Size', class: 'number', cell: ({ bytes }) => bytesText(bytes) },
];

function Stored({ id }: { id: string }) {
  const answer = useAnswer('volume.backups', { id });
  const isReading = !answer.data && !answer.failure;
  return (
    <Card title="Stored backups" isFlush aside={isReading && <span class="soft">A node reads the repository</span>}>
      <Answered answer={answer}>
        {({ backups, spans, errors }) => (
          <>
            {errors.map((text) => (
              <Notice key={text} tone="warn">
                The repository cannot be read: <Sentence text={text} />
              </Notice>
            ))}
            {spans.length > 0 && (
              <ul class="list">
                {spans.map((span) => (
                  <li key={span.from}>
                    <Moments {...span} />
                  </li>
                ))}
              </ul>
            )}
            {backups.length > 0 ? (
              <Table label="Stored backups" columns={COLUMNS} rows={backups} keyOf={(one) => one.id} most={20} />
            ) : (
              errors.length === 0 && <Empty title="The target has no backup of this volume" />
            )}
          </>
        )}
      </Answered>
    </Card>
  );
}

const Unprotected = () => (
  <Card title="Backups">
    <Empty icon={Archive} title="This volume has no backups">
      <p>
        Create a backup target. Then give the volume <code class="inline">x-backup</code> in its stack file.
      </p>
      <Command text="swarm volume target create --help" />
    </Empty>
  </Card>
);
