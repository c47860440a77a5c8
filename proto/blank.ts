/** Creates parts of a specification. All fields are present, also those without a value, as in decoded messages. */
import type { AcmeSettings, AcmeSettingsInput } from './gen/swarm/v1/AcmeSettings.js';
import type { BackupChoice, BackupChoiceInput } from './gen/swarm/v1/BackupChoice.js';
import type { BackupRetention, BackupRetentionInput } from './gen/swarm/v1/BackupRetention.js';
import type { BindOptions, BindOptionsInput } from './gen/swarm/v1/BindOptions.js';
import type { ConfigReference, ConfigReferenceInput } from './gen/swarm/v1/ConfigReference.js';
import type { DnsConfig, DnsConfigInput } from './gen/swarm/v1/DnsConfig.js';
import type { Driver, DriverInput } from './gen/swarm/v1/Driver.js';
import type { EndpointSpec, EndpointSpecInput } from './gen/swarm/v1/EndpointSpec.js';
import type { HealthConfig, HealthConfigInput } from './gen/swarm/v1/HealthConfig.js';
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
import type { TmpfsOptions, TmpfsOptionsInput } from './gen/swarm/v1/TmpfsOptions.js';
import type { UpdateConfig, UpdateConfigInput } from './gen/swarm/v1/UpdateConfig.js';
import type { VolumeOptions, VolumeOptionsInput } from './gen/swarm/v1/VolumeOptions.js';
import type { VolumeOperation, VolumeOperationInput } from './gen/swarm/v1/VolumeOperation.js';
import type { VolumePolicy, VolumePolicyInput } from './gen/swarm/v1/VolumePolicy.js';
import { codec } from './messages.js';

function maker<Input extends object, Output extends object>(name: string): (input?: Partial<Input>) => Output {
  const message = codec<Partial<Input>, Output>(name);
  return (input = {}) => message.canonical(input);
}

export const makeAcmeSettings = maker<AcmeSettingsInput, AcmeSettings>('AcmeSettings');
export const makeBackupChoice = maker<BackupChoiceInput, BackupChoice>('BackupChoice');
export const makeBackupRetention = maker<BackupRetentionInput, BackupRetention>('BackupRetention');
export const makeBindOptions = maker<BindOptionsInput, BindOptions>('BindOptions');
export const makeConfigReference = maker<ConfigReferenceInput, ConfigReference>('ConfigReference');
export const makeDnsConfig = maker<DnsConfigInput, DnsConfig>('DnsConfig');
export const makeDriver = maker<DriverInput, Driver>('Driver');
export const makeEndpointSpec = maker<EndpointSpecInput, EndpointSpec>('EndpointSpec');
export const makeHealthConfig = maker<HealthConfigInput, HealthConfig>('HealthConfig');
export const makeMount = maker<MountInput, Mount>('Mount');
export const makePlacement = maker<PlacementInput, Placement>('Placement');
export const makePrivileges = maker<PrivilegesInput, Privileges>('Privileges');
export const makeProxySettings = maker<ProxySettingsInput, ProxySettings>('ProxySettings');
export const makeRequirements = maker<ResourceRequirementsInput, ResourceRequirements>('ResourceRequirements');
export const makeRaftConfig = maker<RaftConfigInput, RaftConfig>('RaftConfig');
export const makeReadyCheck = maker<ReadyCheckInput, ReadyCheck>('ReadyCheck');
export const makeResources = maker<ResourcesInput, Resources>('Resources');
export const makeRestartPolicy = maker<RestartPolicyInput, RestartPolicy>('RestartPolicy');
export const makeSeLinuxContext = maker<SeLinuxContextInput, SeLinuxContext>('SeLinuxContext');
export const makeSecretReference = maker<SecretReferenceInput, SecretReference>('SecretReference');
export const makeTmpfsOptions = maker<TmpfsOptionsInput, TmpfsOptions>('TmpfsOptions');
export const makeUpdateConfig = maker<UpdateConfigInput, UpdateConfig>('UpdateConfig');
export const makeVolumeOptions = maker<VolumeOptionsInput, VolumeOptions>('VolumeOptions');
export const makeVolumeOperation = maker<VolumeOperationInput, VolumeOperation>('VolumeOperation');
export const makeVolumePolicy = maker<VolumePolicyInput, VolumePolicy>('VolumePolicy');
