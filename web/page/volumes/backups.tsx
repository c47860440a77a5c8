/**
 * The backups section of a volume's page in the web UI. The list of stored backups is loaded only on request, since a
 * node must start restic to read it. The "target" is the storage for backups, such as an S3 bucket. A backup is
 * "suspect" if it was empty or much smaller than the last good one, and so does not count as good.
 */
import { Archive, List } from 'lucide-preact';
import { useState } from 'preact/hooks';
import type { VolumeBackupSummary, RestorableTimeRange, VolumeDetail } from '../../protocol/volumes.js';
import { useServerCall } from '../link/calls.js';
import { Button } from '../ui/button.js';
import { Card, DescriptionList } from '../ui/layout.js';
import { WithResponse, EmptyState } from '../ui/states.js';
import { Notice, StatusBadge } from '../ui/status.js';
import { DataTable, type DataTableColumn } from '../ui/table.js';
import { RelativeTime, CopyableCommand, AbsoluteTime, Sentence } from '../ui/text.js';
import { formatSize } from '../ui/format.js';
import { RestoreTestStatus } from './operations.js';

/** Describes each backup method: the way in which a volume's backups are made. */
const METHOD_DESCRIPTIONS = {
  unset: '',
  stop: 'Files are copied, then the tasks stop briefly for a second pass.',
  freeze: 'The tasks are frozen for a moment, while a private copy is updated.',
  dump: 'The output of a command is stored.',
  live: 'The files are read while they change.',
  postgres: 'A PostgreSQL base backup, with WAL archiving.',
  base: 'A PostgreSQL base backup, since the database has outgrown the freeze.',
};

/**
 * `policy` has the volume's backup settings, and `tests` the schedule of its restore tests. `log` is the state of
 * PostgreSQL's WAL archiving, if the volume has it. Its `span` is the time range within which any point in time can be
 * restored.
 */
export function VolumeBackups({ volume }: { volume: VolumeDetail }) {
  const { id, policy, lastBackupAt, lastBackupBytes, dailyUpload, suspectBackup, checkedAt, tests, log } = volume;
  const [isListed, setListed] = useState(false);
  if (!policy && lastBackupAt === '') return <NoBackups />;
  const unscheduled = volume.isInStackBackup ? 'With its stack' : 'On request';
  const lastGoodBackup = (
    <>
      <RelativeTime time={lastBackupAt} />, {formatSize(lastBackupBytes)}
    </>
  );
  const suspect = suspectBackup && (
    <>
      <RelativeTime time={suspectBackup.at} />, only {formatSize(suspectBackup.bytes)}
    </>
  );
  const listButton = policy && !isListed && (
    <Button icon={List} onClick={() => setListed(true)}>
      List the backups
    </Button>
  );
  return (
    <div class="column">
      <Card title="Backups" aside={listButton}>
        <DescriptionList
          items={[
            ['Last good', lastBackupAt ? lastGoodBackup : 'None yet'],
            ['Kept on', volume.backupHolders.join(', ')],
            ['Age of its data', volume.backupCaveat && `Unknown, since ${volume.backupCaveat}`],
            ['Suspect', suspect],
            ['Restorable', log && (log.span ? <RestorableRange {...log.span} /> : 'Not until the next base backup')],
            ['Lag', log?.span && <ArchiveLag stored={log.span.until} received={log.receivedUntil} />],
            ['Next', policy?.nextAt && <RelativeTime time={policy.nextAt} />],
            ['Schedule', !policy ? 'Off' : policy.schedule ? <code>{policy.schedule}</code> : unscheduled],
            ['Target', policy?.target],
            ['Method', policy && METHOD_DESCRIPTIONS[volume.hasOutgrownFreeze ? 'base' : policy.method]],
            ['Last freeze', volume.lastFreeze > 0 && `${volume.lastFreeze}\u00a0ms`],
            ['Given up', volume.givenUp],
            ['Upload', dailyUpload !== null && `${formatSize(dailyUpload)} a day`],
            ['Retention', policy?.keep],
            ['Checked', checkedAt && <RelativeTime time={checkedAt} />],
            ['Restore tested', <RestoreTestStatus key="tested" {...volume} />],
            ['Test schedule', tests && <code>{tests.schedule}</code>],
            ['Next test', tests && (tests.nextAt ? <RelativeTime time={tests.nextAt} /> : 'After the first backup')],
          ]}
        />
      </Card>
      {isListed && <StoredBackups key={suspectBackup?.at ?? lastBackupAt} id={id} />}
    </div>
  );
}

const RestorableRange = ({ from, until }: RestorableTimeRange) => (
  <span>
    Any moment from <AbsoluteTime time={from} /> to <AbsoluteTime time={until} />
  </span>
);

/**
 * Shows how much of PostgreSQL's WAL is stored in the backup target, and how much has reached the WAL receiver: the
 * service that streams it to another node, from where it is archived.
 */
const ArchiveLag = ({ stored, received }: { stored: string; received: string }) => (
  <>
    The target has everything up to <RelativeTime time={stored} />
    {received > stored && (
      <>
        , and the receiver up to <RelativeTime time={received} />
      </>
    )}
  </>
);

const COLUMNS: DataTableColumn<VolumeBackupSummary>[] = [
  {
    header: 'Snapshot',
    cell: ({ id, suspect }) => (
      <span class="row">
        <code>{id.slice(0, 8)}</code>
        {suspect && <StatusBadge tone="warn" word="Suspect" />}
      </span>
    ),
  },
  { header: 'Created', cell: ({ time }) => <RelativeTime time={time} /> },
  { header: 'Kind', class: 'soft wide-only', cell: ({ kind }) => kind },
  { header: 'Taken on', class: 'soft', cell: ({ node }) => node },
  { header: 'Size', class: 'number', cell: ({ bytes }) => formatSize(bytes) },
];

function StoredBackups({ id }: { id: string }) {
  const response = useServerCall('volume.backups', { id });
  const isLoading = !response.data && !response.failure;
  return (
    <Card title="Stored backups" isFlush aside={isLoading && <span class="soft">A node reads the repository</span>}>
      <WithResponse response={response}>
        {({ backups, spans, errors }) => (
          <>
            {errors.map((text) => (
              <Notice key={text} tone="warn">
                The repository cannot be read: <Sentence text={text} />
              </Notice>
            ))}
            {spans.length > 0 && (
              <ul class="list">
                {spans.map((range) => (
                  <li key={range.from}>
                    <RestorableRange {...range} />
                  </li>
                ))}
              </ul>
            )}
            {backups.length > 0 ? (
              <DataTable
                label="Stored backups"
                columns={COLUMNS}
                rows={backups}
                getKey={(backup) => backup.id}
                pageSize={20}
              />
            ) : (
              errors.length === 0 && <EmptyState title="The target has no backup of this volume" />
            )}
          </>
        )}
      </WithResponse>
    </Card>
  );
}

const NoBackups = () => (
  <Card title="Backups">
    <EmptyState icon={Archive} title="This volume has no backups">
      <p>
        The volumes of a stack are backed up by default, unless <code class="inline">x-backup: false</code> or the
        swarm's settings turn that off. Other volumes need a backup target.
      </p>
      <CopyableCommand text="swarm backup-target create --help" />
    </EmptyState>
  </Card>
);
