// Creates the exceptions that the Rust clients report by simple class name, message and cause.
package steplog;

import java.util.*;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.RetriableCommitFailedException;
import org.apache.kafka.clients.consumer.internals.NoAvailableBrokersException;
import org.apache.kafka.clients.producer.BufferExhaustedException;
import org.apache.kafka.common.*;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.*;

public final class KafkaErrors {
    static RuntimeException of(Object[] error) {
        RuntimeException exception = create((String) error[0], (String) error[1]);
        if (error[2] != null) exception.initCause(of((Object[]) error[2]));
        return exception;
    }
    private static RuntimeException create(String name, String m) {
        switch (name) {
            case "BrokerNotAvailableException": return new BrokerNotAvailableException(m);
            case "BufferExhaustedException": return new BufferExhaustedException(m);
            case "ClusterAuthorizationException": return new ClusterAuthorizationException(m);
            case "CommitFailedException": return new CommitFailedException(m);
            case "ConcurrentModificationException": return new ConcurrentModificationException(m);
            case "ConcurrentTransactionsException": return new ConcurrentTransactionsException(m);
            case "ConfigException": return new ConfigException(m);
            case "CoordinatorLoadInProgressException": return new CoordinatorLoadInProgressException(m);
            case "CoordinatorNotAvailableException": return new CoordinatorNotAvailableException(m);
            case "CorruptRecordException": return new CorruptRecordException(m);
            case "DisconnectException": return new DisconnectException(m.isEmpty() ? null : m);
            case "FencedInstanceIdException": return new FencedInstanceIdException(m);
            case "FencedMemberEpochException": return new FencedMemberEpochException(m);
            case "GroupAuthorizationException": return new GroupAuthorizationException(m);
            case "GroupIdNotFoundException": return new GroupIdNotFoundException(m);
            case "GroupMaxSizeReachedException": return new GroupMaxSizeReachedException(m);
            case "GroupNotEmptyException": return new GroupNotEmptyException(m);
            case "IllegalArgumentException": return new IllegalArgumentException(m);
            case "IllegalGenerationException": return new IllegalGenerationException(m);
            case "IllegalStateException": return new IllegalStateException(m);
            case "InconsistentGroupProtocolException": return new InconsistentGroupProtocolException(m);
            case "InvalidConfigurationException": return new InvalidConfigurationException(m);
            case "InvalidGroupIdException": return new InvalidGroupIdException(m);
            case "InvalidPartitionsException": return new InvalidPartitionsException(m);
            case "InvalidPidMappingException": return new InvalidPidMappingException(m);
            case "InvalidProducerEpochException": return new InvalidProducerEpochException(m);
            case "InvalidRecordException": return new InvalidRecordException(m);
            case "InvalidRecordStateException": return new InvalidRecordStateException(m);
            case "InvalidRegularExpression": return new InvalidRegularExpression(m);
            case "InvalidReplicaAssignmentException": return new InvalidReplicaAssignmentException(m);
            case "InvalidReplicationFactorException": return new InvalidReplicationFactorException(m);
            case "InvalidRequestException": return new InvalidRequestException(m);
            case "InvalidSessionTimeoutException": return new InvalidSessionTimeoutException(m);
            case "InvalidShareSessionEpochException": return new InvalidShareSessionEpochException(m);
            case "InvalidTimestampException": return new InvalidTimestampException(m);
            case "InvalidTopicException": return new InvalidTopicException(m);
            case "InvalidTxnStateException": return new InvalidTxnStateException(m);
            case "InvalidTxnTimeoutException": return new InvalidTxnTimeoutException(m);
            case "KafkaException": return new KafkaException(m);
            case "KafkaStorageException": return new KafkaStorageException(m);
            case "LeaderNotAvailableException": return new LeaderNotAvailableException(m);
            case "NetworkException": return new NetworkException(m);
            case "NoAvailableBrokersException": return new NoAvailableBrokersException();
            case "NoReassignmentInProgressException": return new NoReassignmentInProgressException(m);
            case "NotCoordinatorException": return new NotCoordinatorException(m);
            case "NotEnoughReplicasAfterAppendException": return new NotEnoughReplicasAfterAppendException(m);
            case "NotEnoughReplicasException": return new NotEnoughReplicasException(m);
            case "NotLeaderOrFollowerException": return new NotLeaderOrFollowerException(m);
            case "OffsetMetadataTooLarge": return new OffsetMetadataTooLarge(m);
            case "OffsetOutOfRangeException": return new OffsetOutOfRangeException(m);
            case "OutOfOrderSequenceException": return new OutOfOrderSequenceException(m);
            case "PolicyViolationException": return new PolicyViolationException(m);
            case "ProducerFencedException": return new ProducerFencedException(m);
            case "RebalanceInProgressException": return new RebalanceInProgressException(m);
            case "RecordBatchTooLargeException": return new RecordBatchTooLargeException(m);
            case "RecordTooLargeException": return new RecordTooLargeException(m);
            case "RetriableCommitFailedException": return new RetriableCommitFailedException(m);
            case "ShareSessionNotFoundException": return new ShareSessionNotFoundException(m);
            case "StaleMemberEpochException": return new StaleMemberEpochException(m);
            case "TimeoutException": return new TimeoutException(m);
            case "TopicAuthorizationException": return new TopicAuthorizationException(m);
            case "TopicExistsException": return new TopicExistsException(m);
            case "TransactionAbortableException": return new TransactionAbortableException(m);
            case "TransactionAbortedException": return new TransactionAbortedException(m);
            case "TransactionalIdAuthorizationException": return new TransactionalIdAuthorizationException(m);
            case "TransactionalIdNotFoundException": return new TransactionalIdNotFoundException(m);
            case "UnknownMemberIdException": return new UnknownMemberIdException(m);
            case "UnknownProducerIdException": return new UnknownProducerIdException(m);
            case "UnknownServerException": return new UnknownServerException(m);
            case "UnknownTopicIdException": return new UnknownTopicIdException(m);
            case "UnknownTopicOrPartitionException": return new UnknownTopicOrPartitionException(m);
            case "UnreleasedInstanceIdException": return new UnreleasedInstanceIdException(m);
            case "UnsupportedAssignorException": return new UnsupportedAssignorException(m);
            case "UnsupportedVersionException": return new UnsupportedVersionException(m);
            default: Vm.unsupported(name + ": " + m); return null;
        }
    }
}
