package steplog;

public interface Main { void run() throws Throwable; }
