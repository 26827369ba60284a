package steplog;

public interface Main { void run(String[] args) throws Throwable; }
