// The parts of the API's answers that the web UI reads. docs/reference/output.schema.json has all fields.

type Child = Node | string | number | false | null | undefined | Child[];
type Props = Record<string, string | number | boolean | undefined | ((event: Event) => unknown)>;
type Tone = "good" | "note" | "attention" | "loss";
type Values = Record<string, string[]>;
/** Draws the content of one address. */
type View = (query: URLSearchParams) => Child;
type LoadingView = (query: URLSearchParams) => Promise<Child>;

interface Problem { message: string; hint: string }
interface Outcome<Report = unknown> { report: Report; text: string; problem?: Problem }
interface AccessState {
  isSetUp: boolean; hasPassword: boolean; isSignedIn: boolean; showsStatus: boolean; mayResetPassword: boolean;
  isPhraseUnchecked: boolean;
}

interface Finding { severity: number; text: string; hint: string; name?: string; about: string; snapshot?: string; accepts?: string }
interface SetState {
  name: string; schedule?: string; snapshots: number; lastAt?: number; nextAt?: number; isRunning: boolean;
  problem?: string; bytes?: number; keeps?: string; missed?: number; isSuspended?: boolean;
}
interface Copy {
  destination: string; state: "current" | "overdue" | "behind" | "missing" | "unchecked" | "excluded"; snapshotAt?: number; doubt?: string;
  survivesSiteLoss: boolean; provedAt?: number; provedShare?: number; lastProofAt?: number; lackingBytes?: number;
}
interface SetCopies { set: string; destinations: Copy[]; offSiteAt?: number }
interface FailedFiles { files: { path: string; reason: string }[]; unlisted: number }
interface RunDestination { name: string; isWhole: boolean; problem?: string; hint?: string }
interface Run {
  startedAt: number; outcome: "complete" | "partial" | "failed" | "skipped" | "stopped"; seconds?: number; snapshot?: string;
  files?: number; bytes?: number; addedBytes?: number; problems?: number; failedFiles?: FailedFiles; destinations?: RunDestination[];
  problem?: string; hint?: string; times?: number; firstAt?: number;
}
interface PlaceForecast { name: string; newBytes: number; historyBytes: number; freeBytes?: number; fits?: boolean; seconds?: number }
interface SetForecast { files: number; bytes: number; isComplete: boolean; destinations: PlaceForecast[] }
interface Safety {
  kind: string; name: string; isRestorable: boolean; survivesMachineLoss: boolean; spareHolders: number;
  shrunk: unknown[]; isUnchecked?: boolean;
}
interface KeyRequest { id: string; vault: string; person: string; readyAt?: number; isOpen: boolean }
interface Bucket { address: string; auditedBytes: number; scrubbedBytes: number; limitBytes?: number }
interface BrokerHost { name: string; state: "online" | "behind" | "offline" | "unknown" }
interface RepairToken { name: string; state: "active" | "expired" | "revoked" | "declined"; expiresAt: number; chunks: number }
interface GivenToken extends RepairToken { hasLeft: boolean; isCurrent: boolean; pieces: number; olderHolders: string[]; unconfirmed: string[] }
interface HeldToken extends RepairToken { ownerSeenAt: number; restored: number; unrepaired: number }
interface OwnerState {
  quorum: number; chunksInPieces: number; snapshots: number; sealedBytes: number; sets: SetState[]; hold?: { until?: number };
  lastAudit?: { finishedAt: number }; keyRequests: KeyRequest[]; repairTokens?: { given: GivenToken[]; held: HeldToken[] };
  holders: { node: string; name?: string; lastSeen: number; sealedBytes: number; runs?: { version: string; isCompatible: boolean };
    destination?: Destination }[];
  isUnchecked?: boolean; recoverability?: { items: Safety[]; site: string }; stores?: OwnStore[]; isAlone?: boolean;
  rehearsals?: Rehearsal[]; phraseCheckedAt?: number; copies?: SetCopies[];
}
interface Rehearsal {
  destination: string; state: "untried" | "passed" | "expired" | "failed" | "unfinished"; passedAt?: number; form?: string; isRunning: boolean;
}
interface SheetLine { text: string; blank?: string }
interface BlankSheet { host: string; sets: string[]; places: SheetLine[]; contacts: SheetLine[]; steps: string[]; commands: string }
interface Destination { state: string; cause?: string; since?: number }
interface OwnStore {
  name: string; place: string; state: string; sealedBytes: number; lackingChunks: number; problem?: string;
  isCurrent: boolean; isReadOnly: boolean; currentAt?: number; staleSince?: number; mayUnplug: boolean; destination?: Destination;
  rehearsalFailedAt?: number; isAhead?: boolean; hasNoSnapshot?: boolean; isOffSite: boolean; bucket?: object;
  node: string; uuid?: string; isUnmounted?: boolean; movedTo?: string;
  isFull: boolean; space?: StoreGauge; awayMaxSeconds?: number; isMarkedOffSite?: boolean; replaces?: string; replacedBy?: string;
}
interface StoreGauge { seenAt: number; totalBytes: number; ownBytes: number; otherBytes: number; freeBytes: number; roomBytes: number; growthBytes?: number; fullAt?: number }
interface Strangers {
  isStranger: boolean; isPseudonymous: boolean;
  door?: { isOpen: boolean; count: number; countMax: number; link?: string; warning?: string; strangers?: { node: string; holder?: string; joinedAt: number; seenAt: number }[] };
  offer?: { capacityBytes: number; storedBytes?: number; freeBytes?: number; endsAt?: number };
  copies?: { withFriends: number; withStrangers: number; holders: number };
}
interface Status {
  node: string; findings: Finding[]; owner?: OwnerState;
  holder?: { storedBytes: number; capacityBytes: number; freeBytes: number; leavesAt?: number; bucket?: Bucket };
  waiting?: string; strangers?: Strangers;
  machine: {
    isBrokerAway?: boolean; hub?: { hosts: BrokerHost[] }; links?: { peers: { node: string; path: string; isLocal?: boolean; obstacle?: string }[] };
    recoveryGaps?: { newer?: { snapshot: string; isRevived?: boolean } }[];
  };
}
interface Day { proofs: number; failures: number; presence?: number }
interface Friend {
  node: string; name?: string; label: string; lastSeen?: number; silentSeconds?: number; keepsForUsBytes?: number;
  keptHereBytes?: number; grantBytes?: number; days: Day[]; proofAges: number[];
}
interface RunningOperation { id: number; origin: string; canPause: boolean; isPaused: boolean }
interface Job {
  job: number; title: string; isDone: boolean; text: string; hint: string; hasProblem: boolean; warnings: string[];
  finishedAt?: number; hasProgress: boolean; isPartial: boolean; isCancelled: boolean;
}
interface Overview {
  headline: string; tone: Tone; host: string; version: string; now: number; timeZone: string; timeZoneName?: string; utcOffsetMinutes: number;
  status: Status; friends: Friend[];
  work: { title: string; text: string; share?: number; operation?: RunningOperation }[]; jobs: Job[];
  databases: { path: string; takenAt: number; bytes: number; drilledAt?: number; problem?: string }[];
  logs: { name: string; events: number; waiting: number }[];
}
interface IfLost {
  offlineHolders: string[]; losesMachine: boolean; logs: string[]; unreachableHolders?: string[]; remedy?: string;
  backups: { name: string; createdAt: number; isIndexLost: boolean; lostFiles: number; lostBytes: number; blockedFiles?: number; paths: string[] }[];
  keys: { vault: string; person: string }[];
}
interface NodeEvent { event: string; time: number; severity: string; text: string; fields: Record<string, unknown> }

interface Snapshot {
  id: string; createdAt: number; label: string; roots: string[]; files: number; bytes: number; problems: number;
  set: string; isPinned: boolean; hold?: { until: number; files: number; bytes: number }; doubts?: string[];
}
interface Entry {
  kind: string; path: string; encodedPath: string; size: number; modified: number; firstSnapshot?: string;
  lastSnapshot?: string; snapshots?: number; target?: string; change?: string; isLeftOut?: boolean;
}
/** A path in a snapshot. */
interface Item { snapshot: string; entry: Entry }
interface Folder { path: string; folders: string[]; unlisted: number; isWritable: boolean }
interface Disk { path: string; fileSystem: string; freeBytes: number; totalBytes: number; isSystem: boolean; suitsFriends: boolean; isForBackups: boolean; hasOwnFiles: boolean; store?: string }
interface PluggedDisk {
  device: string; totalBytes: number; fileSystem: string; label?: string; model?: string; uuid?: string; mountedOn?: string; name?: string; problem?: Problem;
}
interface ChangeGroup { count: number; bytes: number; paths: string[] }
interface Changes extends Record<"added" | "replaced" | "kept" | "unchanged" | "refused", ChangeGroup> {
  disks: { mount: string; neededBytes: number; freeBytes: number }[]; rootCommand?: string; warnings?: string[];
}
interface PastRestore { id: string; title: string; startedAt: number; keptUntil: number; setAside?: number; setAsideBytes?: number; isUndone: boolean }

interface Section { name: string; values: Values; hasCommands: boolean }
interface Settings {
  file: string; revision: string; values: Values; overridden: string[]; sets: Section[]; channels: Section[];
  warnings: string[]; isApplying: boolean; problem?: string; restoreFolder: string; restoreUser?: string;
  helperFolders?: string[]; user: string; friendsFolder?: string;
}
interface Phrase { words: string[]; host: string; steps: string[]; commands: string; qr: string[] }
interface Setup {
  phase: "waiting" | "working" | "done" | "failed"; notes: string[]; problem?: Problem; phrase?: Phrase;
  summary?: string; commands: string[]; hasJoined: boolean; nextAddress?: string;
  name: string; isInContainer: boolean; warning?: Problem; freeBytes?: number;
  awaited: AwaitedSource[]; givenUp: string[]; network?: FormerNetwork; sourceProblem?: Problem;
}
interface AwaitedSource {
  id: string; name: string; kind: "disk" | "bucket" | "remote" | "member" | "network"; place?: string; endpoint?: string; region?: string;
  needsNetwork?: boolean; problem?: string;
}
interface FormerNetwork {
  role: "host" | "member" | "stranger" | "external"; address?: string; name?: string; hostName?: string; isResumed: boolean; problem?: string;
}

interface Members {
  friends: { name: string; node: string; joinedAt?: number }[]; isHere?: string;
  invited?: { name: string; expiresAt: number }[]; proposedQuotaBytes?: number;
}
interface Invitation {
  report: { name: string; code: string; address: string; expiresAt: number; isTicket: boolean; otherAddresses?: string[] };
  qr: string[]; warnings: string[];
}
interface Share { id: string; recipient: string; madeAt: number; files: number; bytes: number }
interface Vault {
  name: string; needed: number; trustees: string[];
  readers: { id: string; person: string; until?: number; delaySeconds: number; isJobsOnly?: boolean }[];
}
interface AttestedJobs {
  jobs: { job: string; vault: string; requester: string; worker: string; at: number; state: string }[]; silent: string[];
}
interface Attribute { name: string; values: string[] }
interface Profile { profile: string; attributes: Attribute[]; publicAttributes: Attribute[] }
interface Room {
  room: string; name: string; title: string; state: string; host: string; organiserWords: string[]; profile: string;
  attributes: Attribute[]; filter: Attribute[]; roles: string[]; answerUntil?: number;
}
interface Answer { choices: number[]; text: string }
interface Questionnaire {
  questions?: { text: string; kind: string; options: string[] }[]; answers: (Answer | null)[]; isFinal: boolean;
  receipt?: string;
}
interface RoomResult {
  name: string; title: string; joined: number; matched: number; answers: number; transcript: string; unreadable: string[];
  questions: { text: string; options: { option: string; count?: number }[]; texts?: { respondent: string; text: string }[] }[];
}
