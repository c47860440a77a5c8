/** Binds the control API to gRPC, for `swarm` and other managers. */
import type { ServerWritableStream } from '@grpc/grpc-js';
import type { Call, ClusterApi, Sink } from '../../model/cluster-api.js';
import type { ControlHandlers } from '../../proto/gen/swarm/v1/Control.js';
import { contextOf, endWithError, unary } from '../../proto/rpc/handlers.js';
import { slicedList, wholeList } from './grpc-lists.js';
import { isForwarded } from './service-logs.js';

export function controlHandlers(api: ClusterApi): ControlHandlers {
  return {
    GetCluster: unary(api.getCluster),
    UpdateCluster: unary(api.updateCluster),
    GetUnlockKey: unary(api.getUnlockKey),
    IssueApiCertificate: unary(api.issueApiCertificate),
    ListNodes: wholeList('ListNodes', api.listNodes),
    StreamNodes: slicedList('ListNodes', api.listNodes),
    GetNode: unary(api.getNode),
    UpdateNode: unary(api.updateNode),
    RemoveNode: unary(api.removeNode),
    CreateService: unary(api.createService),
    ListServices: wholeList('ListServices', api.listServices),
    StreamServices: slicedList('ListServices', api.listServices),
    GetService: unary(api.getService),
    UpdateService: unary(api.updateService),
    RemoveService: unary(api.removeService),
    Promote: unary(api.promote),
    SetStopped: unary(api.setStopped),
    GetRevisionNeeds: unary(api.getRevisionNeeds),
    ListServiceRevisions: unary(api.listServiceRevisions),
    ListStackRevisions: unary(api.listStackRevisions),
    DeployStack: unary(api.deployStack),
    ListTasks: wholeList('ListTasks', api.listTasks),
    StreamTasks: slicedList('ListTasks', api.listTasks),
    GetTask: unary(api.getTask),
    ExplainTask: unary(api.explainTask),
    Preview: unary(api.preview),
    PreviewDrain: unary(api.previewDrain),
    PreviewMove: unary(api.previewMove),
    Rebalance: unary(api.rebalance),
    ResolveImage: unary(api.resolveImage),
    CreateSecret: unary(api.createSecret),
    ListSecrets: wholeList('ListSecrets', api.listSecrets),
    StreamSecrets: slicedList('ListSecrets', api.listSecrets),
    GetSecret: unary(api.getSecret),
    UpdateSecret: unary(api.updateSecret),
    RemoveSecret: unary(api.removeSecret),
    MatchSecret: unary(api.matchSecret),
    CreateConfig: unary(api.createConfig),
    ListConfigs: wholeList('ListConfigs', api.listConfigs),
    StreamConfigs: slicedList('ListConfigs', api.listConfigs),
    GetConfig: unary(api.getConfig),
    UpdateConfig: unary(api.updateConfig),
    RemoveConfig: unary(api.removeConfig),
    CreateNetwork: unary(api.createNetwork),
    ListNetworks: wholeList('ListNetworks', api.listNetworks),
    StreamNetworks: slicedList('ListNetworks', api.listNetworks),
    GetNetwork: unary(api.getNetwork),
    RemoveNetwork: unary(api.removeNetwork),
    VerifyNetworks: unary(api.verifyNetworks),
    FindListeners: unary(api.findListeners),
    ListRoutes: unary(api.listRoutes),
    AddAlertChannel: unary(api.addAlertChannel),
    ListAlertChannels: unary(api.listAlertChannels),
    GetAlertChannel: unary(api.getAlertChannel),
    TestAlertChannel: unary(api.testAlertChannel),
    RemoveAlertChannel: unary(api.removeAlertChannel),
    GetHealth: unary(api.getHealth),
    SetSilence: unary(api.setSilence),
    ListSilences: unary(api.listSilences),
    EndSilence: unary(api.endSilence),
    AddGrant: unary(api.addGrant),
    AddCertificate: unary(api.addCertificate),
    ListGrants: unary(api.listGrants),
    RevokeGrants: unary(api.revokeGrants),
    CreateBackupTarget: unary(api.createBackupTarget),
    ListBackupTargets: unary(api.listBackupTargets),
    GetBackupTarget: unary(api.getBackupTarget),
    UpdateBackupTarget: unary(api.updateBackupTarget),
    CheckBackupTarget: unary(api.checkBackupTarget),
    RemoveBackupTarget: unary(api.removeBackupTarget),
    BackupVolume: unary(api.backupVolume),
    RestoreVolume: unary(api.restoreVolume),
    ListBackups: unary(api.listBackups),
    ListVolumes: unary(api.listVolumes),
    GetVolume: unary(api.getVolume),
    MeasureVolumes: unary(api.measureVolumes),
    UseVolume: unary(api.useVolume),
    NoteVolumeCopy: unary(api.noteVolumeCopy),
    RemoveVolumeCopy: unary(api.removeVolumeCopy),
    MoveVolume: unary(api.moveVolume),
    CancelVolumeOperation: unary(api.cancelVolumeOperation),
    Watch: streaming(api.watch),
    ServiceLogs: streaming(api.serviceLogs),
    Timeline: streaming(api.timeline),
    GetUsage: unary(api.getUsage),
  };
}

function streaming<Request extends object, Message extends object>(
  serve: (request: Request, call: Call, sink: Sink<Message>) => Promise<void>,
): (stream: ServerWritableStream<Request, Message>) => void {
  return (stream) => {
    const { caller, signal } = contextOf(stream);
    const closed = new AbortController(); // also aborts when this side has ended the stream
    stream.on('close', () => closed.abort());
    const sink: Sink<Message> = {
      write: (message) => stream.write(message),
      onDrain: (listener) => stream.once('drain', listener),
    };
    const call = {
      caller,
      signal: AbortSignal.any([signal, closed.signal]),
      isForwarded: isForwarded(stream.metadata),
    };
    serve(stream.request, call, sink).then(
      () => stream.end(),
      (error: unknown) => endWithError(stream, error),
    );
  };
}
