/**
 * Factories for the protobuf messages that are nested in stored objects, such as a service's mounts. Missing fields get
 * their defaults, as in decoded messages.
 */
import type { AcmeSettings, AcmeSettingsInput } from './gen/swarm/v1/AcmeSettings.js';
import type { ArchiveStatus, ArchiveStatusInput } from './gen/swarm/v1/ArchiveStatus.js';
import type { BackupChoice, BackupChoiceInput } from './gen/swarm/v1/BackupChoice.js';
import type { BackupPolicy, BackupPolicyInput } from './gen/swarm/v1/BackupPolicy.js';
import type { BackupRetention, BackupRetentionInput } from './gen/swarm/v1/BackupRetention.js';
import type { BindOptions, BindOptionsInput } from './gen/swarm/v1/BindOptions.js';
import type { ConfigReference, ConfigReferenceInput } from './gen/swarm/v1/ConfigReference.js';
import type { DatasetUse, DatasetUseInput } from './gen/swarm/v1/DatasetUse.js';
import type { DatasetWriter, DatasetWriterInput } from './gen/swarm/v1/DatasetWriter.js';
import type { DnsConfig, DnsConfigInput } from './gen/swarm/v1/DnsConfig.js';
import type { Driver, DriverInput } from './gen/swarm/v1/Driver.js';
import type { EndpointSpec, EndpointSpecInput } from './gen/swarm/v1/EndpointSpec.js';
import type { HealthConfig, HealthConfigInput } from './gen/swarm/v1/HealthConfig.js';
import type { ImageRenewal, ImageRenewalInput } from './gen/swarm/v1/ImageRenewal.js';
import type { Mount, MountInput } from './gen/swarm/v1/Mount.js';
import type { Placement, PlacementInput } from './gen/swarm/v1/Placement.js';
import type { Privileges, PrivilegesInput } from './gen/swarm/v1/Privileges.js';
import type { ProxySettings, ProxySettingsInput } from './gen/swarm/v1/ProxySettings.js';
import type { RaftConfig, RaftConfigInput } from './gen/swarm/v1/RaftConfig.js';
import type { ReadyCheck, ReadyCheckInput } from './gen/swarm/v1/ReadyCheck.js';
import type { ResourceRequirements, ResourceRequirementsInput } from './gen/swarm/v1/ResourceRequirements.js';
import type { Resources, ResourcesInput } from './gen/swarm/v1/Resources.js';
import type { RestartPolicy, RestartPolicyInput } from './gen/swarm/v1/RestartPolicy.js';
import type { SeLinuxContext, SeLinuxContextInput } from './gen/swarm/v1/SeLinuxContext.js';
import type { SecretReference, SecretReferenceInput } from './gen/swarm/v1/SecretReference.js';
import type { StandbyStatus, StandbyStatusInput } from './gen/swarm/v1/StandbyStatus.js';
import type { SystemImage, SystemImageInput } from './gen/swarm/v1/SystemImage.js';
import type { TmpfsOptions, TmpfsOptionsInput } from './gen/swarm/v1/TmpfsOptions.js';
import type { UpdateConfig, UpdateConfigInput } from './gen/swarm/v1/UpdateConfig.js';
import type { VolumeOptions, VolumeOptionsInput } from './gen/swarm/v1/VolumeOptions.js';
import type { VolumeCopy, VolumeCopyInput } from './gen/swarm/v1/VolumeCopy.js';
import type { VolumeOperation, VolumeOperationInput } from './gen/swarm/v1/VolumeOperation.js';
import type { VolumePolicy, VolumePolicyInput } from './gen/swarm/v1/VolumePolicy.js';
import type { WriteRecord, WriteRecordInput } from './gen/swarm/v1/WriteRecord.js';
import { getCodec } from './messages.js';

function createMaker<Input extends object, Output extends object>(name: string): (input?: Partial<Input>) => Output {
  const message = getCodec<Partial<Input>, Output>(name);
  return (input = {}) => message.canonical(input);
}

export const makeAcmeSettings = createMaker<AcmeSettingsInput, AcmeSettings>('AcmeSettings');
export const makeArchiveStatus = createMaker<ArchiveStatusInput, ArchiveStatus>('ArchiveStatus');
export const makeBackupChoice = createMaker<BackupChoiceInput, BackupChoice>('BackupChoice');
export const makeBackupPolicy = createMaker<BackupPolicyInput, BackupPolicy>('BackupPolicy');
export const makeBackupRetention = createMaker<BackupRetentionInput, BackupRetention>('BackupRetention');
export const makeBindOptions = createMaker<BindOptionsInput, BindOptions>('BindOptions');
export const makeConfigReference = createMaker<ConfigReferenceInput, ConfigReference>('ConfigReference');
export const makeDatasetUse = createMaker<DatasetUseInput, DatasetUse>('DatasetUse');
export const makeDatasetWriter = createMaker<DatasetWriterInput, DatasetWriter>('DatasetWriter');
export const makeDnsConfig = createMaker<DnsConfigInput, DnsConfig>('DnsConfig');
export const makeDriver = createMaker<DriverInput, Driver>('Driver');
export const makeEndpointSpec = createMaker<EndpointSpecInput, EndpointSpec>('EndpointSpec');
export const makeHealthConfig = createMaker<HealthConfigInput, HealthConfig>('HealthConfig');
export const makeMount = createMaker<MountInput, Mount>('Mount');
export const makePlacement = createMaker<PlacementInput, Placement>('Placement');
export const makePrivileges = createMaker<PrivilegesInput, Privileges>('Privileges');
export const makeSystemImage = createMaker<SystemImageInput, SystemImage>('SystemImage');
export const makeImageRenewal = createMaker<ImageRenewalInput, ImageRenewal>('ImageRenewal');
export const makeProxySettings = createMaker<ProxySettingsInput, ProxySettings>('ProxySettings');
export const makeRequirements = createMaker<ResourceRequirementsInput, ResourceRequirements>('ResourceRequirements');
export const makeRaftConfig = createMaker<RaftConfigInput, RaftConfig>('RaftConfig');
export const makeReadyCheck = createMaker<ReadyCheckInput, ReadyCheck>('ReadyCheck');
export const makeResources = createMaker<ResourcesInput, Resources>('Resources');
export const makeRestartPolicy = createMaker<RestartPolicyInput, RestartPolicy>('RestartPolicy');
export const makeSeLinuxContext = createMaker<SeLinuxContextInput, SeLinuxContext>('SeLinuxContext');
export const makeSecretReference = createMaker<SecretReferenceInput, SecretReference>('SecretReference');
export const makeTmpfsOptions = createMaker<TmpfsOptionsInput, TmpfsOptions>('TmpfsOptions');
export const makeUpdateConfig = createMaker<UpdateConfigInput, UpdateConfig>('UpdateConfig');
export const makeVolumeOptions = createMaker<VolumeOptionsInput, VolumeOptions>('VolumeOptions');
export const makeStandbyStatus = createMaker<StandbyStatusInput, StandbyStatus>('StandbyStatus');
export const makeVolumeCopy = createMaker<VolumeCopyInput, VolumeCopy>('VolumeCopy');
export const makeVolumeOperation = createMaker<VolumeOperationInput, VolumeOperation>('VolumeOperation');
export const makeVolumePolicy = createMaker<VolumePolicyInput, VolumePolicy>('VolumePolicy');
export const makeWriteRecord = createMaker<WriteRecordInput, WriteRecord>('WriteRecord');
