package java.time.temporal;

import java.time.*;

public interface TemporalUnit { Duration getDuration(); long between(Temporal from, Temporal to); }
