/** What the view of one service shows beyond the picture. */
import type { Difference } from '../../model/words/differences.js';
import type { Call } from './messages.js';

export interface ServiceDetails {
  createdAt: string;
  /** Whether there is something to roll back. */
  hasBeenChanged: boolean;
  /** The number that a user has asked for. Null: it has another mode. */
  replicas: number | null;
  /** Sentences about what holds it back, such as that it is stopped. */
  notes: string[];
  /** When the last run of a job began. "": never. */
  lastRun: string;
  schedule: Schedule | null;
  autoUpdate: Schedule | null;
  autoscale: Autoscale | null;
  ports: Port[];
  networks: Reference[];
  mounts: Mount[];
  secrets: string[];
  configs: string[];
  dependsOn: Reference[];
  /** In the words of a stack file. */
  settings: Setting[];
}

export interface Schedule {
  /** "0 3 * * *". */
  times: string;
  next: number | null;
}

export interface Autoscale {
  min: number;
  max: number;
  cpuPercent: number;
  last: { at: string; from: number; to: number } | null;
}

export interface Port {
  /** "8080", or "127.0.0.1:8080". "": each task gets its own number. */
  published: string;
  /** "80", or "53/udp". */
  target: string;
  /** Otherwise it is published on every node. */
  isOnHost: boolean;
}

export interface Reference {
  name: string;
  /** Whether it has a view. A network of the engines has none, nor has a service that does not exist. */
  hasView: boolean;
}

/** `name` is that of a volume, a path on the node, or a word such as "tmpfs". */
export interface Mount extends Reference {
  target: string;
}

export interface Setting {
  key: string;
  /** Null: the role may not see it. */
  value: string | null;
  /** Set if the value has a password: what is shown until the user asks. */
  masked?: string;
}

export interface ServiceTasks {
  /** Of the tasks in the picture, by id. */
  present: Record<string, TaskNote>;
  /** Of the tasks that run an earlier version. */
  oldImages: string[];
  /** The newest first. */
  ended: EndedTask[];
  /** The managers keep that many more. */
  moreEnded: number;
  progress: Progress | null;
}

export interface TaskNote {
  runsSince?: number;
  /** It may not start before this time. */
  startsAt?: number;
  /** The task before it in its slot has failed, not long ago. `inARow` counts early failures. */
  failure?: { task: string; at: string; error: string; inARow: number; hasLogs: boolean };
}

export interface EndedTask {
  id: string;
  /** "Task 2 on h1". */
  label: string;
  /** `rejected`: its node could not create its container. `lost`: its node is down or gone. */
  end: 'failed' | 'rejected' | 'done' | 'stopped' | 'lost';
  /** By the clock of its node, as the times in its logs are. */
  at: string;
  /** Null: it never ran. */
  ranFor: number | null;
  exitCode: number | null;
  /** What is known beyond the exit code. */
  error: string;
  image: string;
  hasLogs: boolean;
}

/** An update that is under way, paused or has just ended, or the last run of a job. */
export interface Progress {
  of: 'update' | 'rollback' | 'run';
  /** `holding`: its canaries are up, and wait for their promotion. `failed`: it does not continue by itself. */
  state: 'under_way' | 'holding' | 'failed' | 'completed';
  done: number;
  wanted: number;
  /** "2 of 5 tasks run the new version". */
  count: string;
  /** What it waits for, or why it has failed. */
  sentences: string[];
  since: number;
  /** Where the bars end. Null: they grow. */
  until: number | null;
  /** The oldest first. Of many, the failed ones and the newest. */
  bars: Bar[];
  moreBars: number;
  /** How long a task was in each stage on average. It includes the tasks without a bar. */
  means: { stage: Stage; span: number }[];
}

/**
 * `queued`: its container is there, and waits for its turn. `starting` lasts until it is healthy and ready. `unknown`:
 * some of the stages before `running`, while nobody watched.
 */
export type Stage = 'waiting' | 'placed' | 'pulling' | 'queued' | 'starting' | 'unknown' | 'running';

export interface Span {
  stage: Stage;
  from: number;
  /** Null: it still lasts. */
  to: number | null;
}

export interface Bar {
  id: string;
  label: string;
  spans: Span[];
  /** Null: it has not ended. */
  end: EndedTask['end'] | null;
}

export interface Revision {
  number: number;
  createdAt: string;
  /** "": the managers, or not known. */
  author: string;
  cause: 'found' | 'created' | 'updated' | 'auto_updated' | 'rolled_back';
  /** The revision that a rollback has returned to. 0: none. */
  restores: number;
  /** The revision of its stack that has made it. 0: none. */
  deploy: number;
  /** `well` stays, even if its tasks fail later. */
  outcome: 'untried' | 'well' | 'failed';
  /** Whether it has run well, and then its last tasks have failed again and again. */
  hasRelapsed: boolean;
  /** Whether the service has this version now. A rollback makes two revisions with one version. */
  isInForce: boolean;
  image: string;
  /** From the revision before. Null: that one is not kept. */
  differences: Difference[] | null;
}

export interface ServiceCalls {
  'service.details': Call<{ service: string }, ServiceDetails>;
  'service.tasks': Call<{ service: string }, ServiceTasks>;
  /** The newest first. Unlike the other calls, it needs a majority. */
  'service.revisions': Call<{ service: string }, Revision[]>;
}
