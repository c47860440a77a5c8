/**
 * The title, button label and input fields of the dialog for each kind of action (a change to the cluster that a user
 * can make in the web UI).
 */
import type { ComponentType } from 'preact';
import type { WebUiAction, ActionByKind } from '../../protocol/actions.js';
import { urls } from '../router.js';
import { nodes } from '../link/cluster.js';
import {
  AvailabilityFields,
  ChannelFields,
  ImageFields,
  DestinationFields,
  MaintenanceFields,
  MoveFields,
  RestoreFields,
  ScaleFields,
  SilenceFields,
  VariableFields,
  type FieldsProps,
} from './fields.js';
import { FollowFields } from './follow-fields.js';

interface ActionForm<TAction> {
  getTitle: (action: TAction) => string;
  /** The label says what will happen, so that it makes sense without the title. */
  getButtonLabel: (action: TAction) => string;
  /** Returns the URL of the view that shows the action's effect. */
  getResultUrl: (action: TAction) => string;
  /** Set if that view has the user's next step, so that it opens by itself. */
  opensResult?: true;
  Fields?: ComponentType<FieldsProps<TAction>>;
  /** Returns an error message if the input is not a valid action. */
  validate?: (action: TAction) => string | undefined;
}

const getServiceUrl = (action: { service: string }): string => urls.service(action.service);
const getStackUrl = (action: { stack: string }): string => urls.stack(action.stack);
const getAlertsUrl = (): string => '/alerts';
/** Restores link to the view of backup sets, since a stack has no view of its own until its services are restored. */
const getBackupSetsUrl = (): string => urls.backupSets();
/** `ref` is the name or the id of a node. */
const resolveNodeName = (ref: string): string => nodes.get(ref)?.name ?? ref;
const formatSilenceTarget = (target: string): string =>
  target === '' ? 'the whole cluster' : target.replace('/', ' ');
const formatRollbackButtonLabel = ({ revision }: { revision?: number }): string =>
  revision ? `Roll back to revision ${revision}` : 'Roll back';

const formatAvailabilityLabel = ({ node, availability: desired }: ActionByKind<'set-availability'>): string =>
  `${{ active: 'Activate', pause: 'Pause', drain: 'Drain' }[desired]} ${resolveNodeName(node)}`;

const FOLLOW_CONTROLS = {
  check: { title: 'Check the branch', button: 'Check now' },
  pause: { title: 'Pause the following', button: 'Pause' },
  resume: { title: 'Resume the following', button: 'Resume' },
  approve: { title: 'Approve a commit', button: 'Deploy the commit' },
};

/**
 * The form for each kind of action.
 * - Moving or restoring a volume: `node` "" lets the managers choose the node.
 * - Backing up a stack: `accept` counts the backup as good even if its data has shrunk.
 * - Variables: a `sealed` variable is one whose value only tasks get.
 * - Alerts: a channel is a URL that alerts are sent to.
 * - A stack's "operation" is its running backup or restore.
 */
const FORMS: { [Kind in WebUiAction['kind']]: ActionForm<ActionByKind<Kind>> } = {
  scale: {
    getTitle: (action) => `Scale ${action.service}`,
    getButtonLabel: ({ replicas }) => (Number.isNaN(replicas) ? 'Scale' : `Scale to ${replicas}`),
    getResultUrl: getServiceUrl,
    Fields: ScaleFields,
    validate: ({ replicas }) =>
      Number.isNaN(replicas) ? 'The number of replicas must be a whole number, 0 or more' : undefined,
  },
  'set-image': {
    getTitle: (action) => `Change the image of ${action.service}`,
    getButtonLabel: () => 'Change the image',
    getResultUrl: getServiceUrl,
    Fields: ImageFields,
  },
  restart: {
    getTitle: (action) => `Restart ${action.service}`,
    getButtonLabel: (action) => `Restart ${action.service}`,
    getResultUrl: getServiceUrl,
  },
  'ignore-quorum': {
    getTitle: (action) => `Update ${action.service} without its quorum`,
    getButtonLabel: () => 'Go on with the update',
    getResultUrl: getServiceUrl,
  },
  'roll-back': {
    getTitle: (action) => `Roll back ${action.service}`,
    getButtonLabel: formatRollbackButtonLabel,
    getResultUrl: getServiceUrl,
  },
  'roll-back-stack': {
    getTitle: (action) => `Roll back stack ${action.stack}`,
    getButtonLabel: formatRollbackButtonLabel,
    getResultUrl: getStackUrl,
  },
  'stop-stack': {
    getTitle: ({ stack }) => `Stop stack ${stack}`,
    getButtonLabel: ({ stack }) => `Stop ${stack}`,
    getResultUrl: getStackUrl,
  },
  'start-stack': {
    getTitle: ({ stack }) => `Start stack ${stack}`,
    getButtonLabel: ({ stack }) => `Start ${stack}`,
    getResultUrl: getStackUrl,
  },
  'remove-stack': {
    getTitle: ({ stack }) => `Remove stack ${stack}`,
    getButtonLabel: ({ stack }) => `Remove ${stack}`,
    getResultUrl: getStackUrl,
  },
  'follow-stack': {
    getTitle: () => 'Follow a git branch',
    getButtonLabel: () => 'Follow the branch',
    getResultUrl: ({ stack }) => urls.stack(stack.trim()),
    opensResult: true,
    Fields: FollowFields,
    validate: ({ stack, url }) => {
      if (stack.trim() === '') return 'The stack needs a name';
      return url.trim() === '' ? 'The repository needs an address' : undefined;
    },
  },
  'control-follow': {
    getTitle: ({ stack, action }) => `${FOLLOW_CONTROLS[action].title} of stack ${stack}`,
    getButtonLabel: ({ action }) => FOLLOW_CONTROLS[action].button,
    getResultUrl: getStackUrl,
  },
  'unfollow-stack': {
    getTitle: ({ stack }) => `Stop following the branch of stack ${stack}`,
    getButtonLabel: () => 'Stop following',
    getResultUrl: getStackUrl,
  },
  'set-maintenance': {
    getTitle: ({ stack, on }) => `${on ? 'Start' : 'End'} the maintenance of stack ${stack}`,
    getButtonLabel: ({ on }) => (on ? 'Show the maintenance page' : 'Serve the sites again'),
    getResultUrl: getStackUrl,
    Fields: MaintenanceFields,
  },
  'set-variable': {
    getTitle: (action) => `Set a variable of stack ${action.stack}`,
    getButtonLabel: () => 'Set the variable',
    getResultUrl: getStackUrl,
    Fields: VariableFields,
    validate: ({ name, value, source }) => {
      if (name.trim() === '') return 'The variable needs a name';
      return source === 'sealed' && value === ''
        ? 'The variable needs a value. Only a plain variable can be empty'
        : undefined;
    },
  },
  'remove-variable': {
    getTitle: (action) => `Remove a variable of stack ${action.stack}`,
    getButtonLabel: ({ name }) => `Remove ${name}`,
    getResultUrl: getStackUrl,
  },
  promote: {
    getTitle: (action) => `Promote the canaries of ${action.service}`,
    getButtonLabel: () => 'Promote',
    getResultUrl: getServiceUrl,
  },
  'promote-stack': {
    getTitle: (action) => `Promote the canaries of stack ${action.stack}`,
    getButtonLabel: () => 'Promote',
    getResultUrl: getStackUrl,
  },
  'set-availability': {
    getTitle: formatAvailabilityLabel,
    getButtonLabel: formatAvailabilityLabel,
    getResultUrl: ({ node }) => urls.node(node),
    Fields: AvailabilityFields,
  },
  'move-volume': {
    getTitle: ({ volume }) => `Move volume ${volume}`,
    getButtonLabel: ({ node }) => (node === '' ? 'Move the volume' : `Move to ${resolveNodeName(node)}`),
    getResultUrl: ({ volume }) => urls.volume(volume),
    Fields: MoveFields,
  },
  'restore-volume': {
    getTitle: ({ volume }) => `Restore volume ${volume}`,
    getButtonLabel: ({ node }) => (node === '' ? 'Restore the backup' : `Restore on ${resolveNodeName(node)}`),
    getResultUrl: ({ volume }) => urls.volume(volume),
    Fields: DestinationFields,
  },
  'restore-nodes': {
    getTitle: () => 'Restore the lost data',
    getButtonLabel: () => 'Restore the backups',
    getResultUrl: () => '/volumes',
  },
  'back-up-stack': {
    getTitle: (action) => `Back up stack ${action.stack}`,
    getButtonLabel: ({ accept }) => (accept ? 'Accept and back up' : 'Back up'),
    getResultUrl: getStackUrl,
  },
  'restore-stack': {
    getTitle: (action) => `Restore stack ${action.stack}`,
    getButtonLabel: ({ mode }) =>
      ({ 'in-place': 'Restore in place', copy: 'Restore the copy', test: 'Test the restore' })[mode],
    getResultUrl: getBackupSetsUrl,
    Fields: RestoreFields,
    validate: ({ mode, copyName }) => (mode === 'copy' && copyName.trim() === '' ? 'The copy needs a name' : undefined),
  },
  'cancel-stack-operation': {
    getTitle: (action) => `Stop the operation on stack ${action.stack}`,
    getButtonLabel: () => 'Stop the operation',
    getResultUrl: getBackupSetsUrl,
  },
  silence: {
    getTitle: () => 'Silence alerts',
    getButtonLabel: ({ duration }) => (duration.trim() === '' ? 'Silence' : `Silence for ${duration.trim()}`),
    getResultUrl: getAlertsUrl,
    Fields: SilenceFields,
  },
  'end-silence': {
    getTitle: ({ target }) => `End the silence of ${formatSilenceTarget(target)}`,
    getButtonLabel: () => 'End the silence',
    getResultUrl: getAlertsUrl,
  },
  'end-sign-in': { getTitle: () => 'End a sign-in', getButtonLabel: () => 'End it', getResultUrl: () => '/access' },
  'add-channel': {
    getTitle: () => 'Add a channel',
    getButtonLabel: () => 'Test and add',
    getResultUrl: getAlertsUrl,
    Fields: ChannelFields,
  },
  'test-channel': {
    getTitle: ({ channel }) => `Test channel ${channel}`,
    getButtonLabel: () => 'Send a test message',
    getResultUrl: getAlertsUrl,
  },
  'remove-channel': {
    getTitle: ({ channel }) => `Remove channel ${channel}`,
    getButtonLabel: ({ channel }) => `Remove ${channel}`,
    getResultUrl: getAlertsUrl,
  },
};

export const getActionForm = ({ kind }: WebUiAction): ActionForm<WebUiAction> => FORMS[kind] as ActionForm<WebUiAction>;
